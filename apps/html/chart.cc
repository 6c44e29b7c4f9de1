#include "apps/html/chart.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace grey::html {

namespace {

constexpr double width = 480, height = 250;
constexpr double left = 52, right = 12, top = 10, bottom = 38;

std::string fixed(double value) {
  char out[32];
  std::snprintf(out, sizeof out, "%.1f", value);
  return out;
}

std::string shortest(double value) {
  char out[32];
  std::snprintf(out, sizeof out, "%.6g", value);
  return out;
}

double place(const Axis& axis, double value) {
  const double low = axis.logarithmic ? std::log10(axis.low) : axis.low;
  const double high = axis.logarithmic ? std::log10(axis.high) : axis.high;
  const double at = axis.logarithmic ? std::log10(std::max(value, axis.low)) : value;
  return std::clamp((at - low) / (high - low), 0.0, 1.0);
}

class Drawing {
 public:
  explicit Drawing(const Chart& chart) : chart_(chart) {}

  std::string svg() {
    out_ += "<svg id=\"" + escape_html(chart_.id) + "\" role=\"img\" viewBox=\"0 0 " +
            shortest(width) + " " + shortest(height) + "\" aria-label=\"" +
            escape_html(chart_.title) + "\">\n";
    axes();
    for (const Line& line : chart_.lines) {
      if (line.filled) area(line);
    }
    for (const Line& line : chart_.lines) stroke(line);
    tips();
    return out_ + "</svg>\n";
  }

 private:
  double x(double value) const { return left + place(chart_.x, value) * (width - left - right); }
  double y(double value) const {
    return height - bottom - place(chart_.y, value) * (height - top - bottom);
  }

  void text(double at_x, double at_y, const char* anchor, const std::string& what) {
    out_ += "<text x=\"" + fixed(at_x) + "\" y=\"" + fixed(at_y) + "\" text-anchor=\"" + anchor +
            "\">" + escape_html(what) + "</text>\n";
  }
  void rule(double x1, double y1, double x2, double y2, const char* colour) {
    out_ += "<line class=\"" + std::string(colour) + "\" x1=\"" + fixed(x1) + "\" y1=\"" +
            fixed(y1) + "\" x2=\"" + fixed(x2) + "\" y2=\"" + fixed(y2) + "\"/>\n";
  }
  void axes() {
    for (const Tick& tick : chart_.y.ticks) {
      const double at = y(tick.at);
      rule(left, at, width - right, at, tick.label.empty() ? "minor" : "grid");
      if (!tick.label.empty()) text(left - 6, at + 4, "end", tick.label);
    }
    for (const Tick& tick : chart_.x.ticks) {
      const double at = x(tick.at);
      rule(at, top, at, height - bottom, "minor");
      text(at, height - bottom + 15, "middle", tick.label);
    }
    rule(left, height - bottom, width - right, height - bottom, "axis");
    text((left + width - right) / 2, height - 5, "middle", chart_.x_name);
  }
  std::string point(std::size_t i, double value) const {
    return fixed(x(chart_.at[i])) + " " + fixed(y(value));
  }
  /// The runs of values without a gap: [first, last).
  static std::vector<std::pair<std::size_t, std::size_t>> runs(const Line& line) {
    std::vector<std::pair<std::size_t, std::size_t>> out;
    for (std::size_t i = 0; i < line.values.size(); ++i) {
      if (!line.values[i]) continue;
      if (out.empty() || out.back().second != i) out.emplace_back(i, i);
      out.back().second = i + 1;
    }
    return out;
  }
  void area(const Line& line) {
    for (const auto& [first, last] : runs(line)) {
      out_ += "<path class=\"area " + line.colour + "\" d=\"M" + fixed(x(chart_.at[first])) + " " +
              fixed(height - bottom);
      for (std::size_t i = first; i < last; ++i) out_ += "L" + point(i, *line.values[i]);
      out_ += "L" + fixed(x(chart_.at[last - 1])) + " " + fixed(height - bottom) + "Z\"/>\n";
    }
  }
  void stroke(const Line& line) {
    for (const auto& [first, last] : runs(line)) {
      // A lone value would be invisible as a line.
      if (last - first == 1) {
        out_ += "<circle class=\"dot " + line.colour + "\" r=\"2.5\" cx=\"" +
                fixed(x(chart_.at[first])) + "\" cy=\"" + fixed(y(*line.values[first])) + "\"/>\n";
        continue;
      }
      out_ += "<path class=\"line " + line.colour + "\" d=\"";
      for (std::size_t i = first; i < last; ++i) {
        out_ += (i == first ? "M" : "L") + point(i, *line.values[i]);
      }
      out_ += "\"/>\n";
    }
  }
  /// An invisible column around each x that has the tip.
  void tips() {
    for (std::size_t i = 0; i < chart_.tips.size(); ++i) {
      const double from = i == 0 ? left : (x(chart_.at[i - 1]) + x(chart_.at[i])) / 2;
      const double to =
          i + 1 == chart_.at.size() ? width - right : (x(chart_.at[i]) + x(chart_.at[i + 1])) / 2;
      out_ += "<rect class=\"tip\" x=\"" + fixed(from) + "\" y=\"" + fixed(top) + "\" width=\"" +
              fixed(std::max(0.0, to - from)) + "\" height=\"" + fixed(height - top - bottom) +
              "\"><title>" + escape_html(chart_.tips[i]) + "</title></rect>\n";
    }
  }

  const Chart& chart_;
  std::string out_;
};

}  // namespace

Axis linear_axis(double high, const std::string& unit) {
  Axis axis{.low = 0, .high = 1};
  if (!(high > 0)) high = 1;
  double step = std::pow(10, std::floor(std::log10(high / 5)));
  for (const double factor : {1.0, 2.0, 5.0, 10.0}) {
    if (step * factor * 5 >= high) {
      step *= factor;
      break;
    }
  }
  const int count = std::max(1, static_cast<int>(std::ceil(high / step - 1e-9)));
  axis.high = step * count;
  for (int i = 0; i <= count; ++i) {
    const double at = step * i;
    const bool thousands = axis.high >= 10'000;
    axis.ticks.push_back(
        {at, at == 0 ? "0" : shortest(thousands ? at / 1000 : at) + (thousands ? "k" : "") + unit});
  }
  return axis;
}

Axis duration_axis(double low_s, double high_s) {
  const int from = static_cast<int>(std::floor(std::log10(std::max(low_s, 1e-9))));
  int to = static_cast<int>(std::ceil(std::log10(std::max(high_s, 1e-9)) - 1e-9));
  to = std::max(to, from + 1);
  Axis axis{.low = std::pow(10, from), .high = std::pow(10, to), .logarithmic = true};
  for (int decade = from; decade <= to; ++decade) {
    const double at = std::pow(10, decade);
    const char* unit = decade >= 0 ? " s" : decade >= -3 ? " ms" : decade >= -6 ? " µs" : " ns";
    const double scale = decade >= 0 ? 1 : decade >= -3 ? 1e3 : decade >= -6 ? 1e6 : 1e9;
    axis.ticks.push_back({at, shortest(at * scale) + unit});
    for (int i = 2; decade < to && i < 10; ++i) axis.ticks.push_back({at * i, ""});
  }
  return axis;
}

std::string draw(const Chart& chart) {
  std::string out = "<figure>\n<figcaption>" + escape_html(chart.title) + "</figcaption>\n";
  out += "<p class=\"legend\">";
  for (const Line& line : chart.lines) {
    out += "<span class=\"" + line.colour + "\">" + escape_html(line.name) + "</span> ";
  }
  return out + "</p>\n" + Drawing(chart).svg() + "</figure>\n";
}

std::string escape_html(const std::string& text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

}  // namespace grey::html
