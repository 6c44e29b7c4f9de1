// Line charts as inline SVG, for pages that need nothing from elsewhere. Colours and sizes of text
// are classes of the page's style sheet. Pure.
#pragma once
#include <optional>
#include <string>
#include <vector>

namespace grey::html {

struct Tick {
  double at = 0;
  std::string label;  // empty: a line without a name
};

struct Axis {
  double low = 0;
  double high = 1;
  bool logarithmic = false;  // both ends above zero then
  std::vector<Tick> ticks = {};
};

/// From zero to a round number at or above `high`, with about five ticks.
Axis linear_axis(double high, const std::string& unit);
/// Whole decades around both values (seconds), named as durations.
Axis duration_axis(double low_s, double high_s);

struct Line {
  std::string name;
  std::string colour;                         // a class of the style sheet: "c1"
  std::vector<std::optional<double>> values;  // gaps where there is none
  bool filled = false;                        // down to the axis
};

struct Chart {
  std::string id;     // of the SVG element
  std::string title;  // for people and for screen readers
  std::string x_name;
  Axis x;
  Axis y;
  std::vector<double> at = {};  // x of each value; as many as each line has
  std::vector<Line> lines = {};
  std::vector<std::string> tips = {};  // what each x shows under the mouse; may be empty
};

/// A <figure> with title, legend and the chart.
std::string draw(const Chart& chart);

/// Text inside HTML, also inside quoted attributes.
std::string escape_html(const std::string& text);

}  // namespace grey::html
