#include "apps/html/page.h"

#include "apps/html/chart.h"

namespace grey::html {

namespace {

constexpr const char* style = R"(
:root { color-scheme: light dark; --bg: #f7f7f5; --card: #ffffff; --ink: #1d2126; --soft: #626a73;
  --grid: #d9dcdf; --minor: #eceeef; --edge: #e1e3e5; --warn: #8a5a00; --warnbg: #fff4d9;
  --c1: #2563ab; --c2: #d9730d; --c3: #1f8a5b; --c4: #8b4fb8; --c5: #5c6670; --bad: #c62f3b; }
@media (prefers-color-scheme: dark) { :root { --bg: #14171a; --card: #1d2125; --ink: #e6e8ea;
  --soft: #9aa3ac; --grid: #3a4147; --minor: #2a3035; --edge: #2d3338; --warn: #f0c674;
  --warnbg: #332b17; --c1: #6aa9ec; --c2: #f2a154; --c3: #5cc796; --c4: #c193e6; --c5: #a0a9b2;
  --bad: #f0717b; } }
* { box-sizing: border-box; }
body { margin: 0 auto; padding: 24px 16px 48px; max-width: 1120px; background: var(--bg);
  color: var(--ink); font: 15px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, sans-serif; }
h1 { font-size: 1.55rem; margin: 0; letter-spacing: -0.01em; }
h2 { font-size: 1.05rem; margin: 32px 0 10px; }
.soft { color: var(--soft); margin: 4px 0 0; }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(128px, 1fr)); gap: 10px;
  margin: 20px 0 0; }
.tile, figure, .scroll { background: var(--card); border: 1px solid var(--edge);
  border-radius: 8px; }
.tile { padding: 10px 14px; }
.tile b { display: block; font-size: 1.3rem; font-weight: 600; white-space: nowrap; }
.tile span { color: var(--soft); font-size: 0.84rem; }
.tile.bad b { color: var(--bad); }
.note { background: var(--warnbg); color: var(--warn); border-radius: 8px; padding: 8px 14px;
  margin: 10px 0 0; }
.charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 430px), 1fr));
  gap: 12px; }
figure { margin: 0; padding: 12px 12px 6px; }
figcaption { font-weight: 600; }
svg { display: block; width: 100%; height: auto; }
svg text { fill: var(--soft); font-size: 11px; font-variant-numeric: tabular-nums; }
.grid { stroke: var(--grid); } .minor { stroke: var(--minor); } .axis { stroke: var(--soft); }
.line { fill: none; stroke: currentColor; stroke-width: 1.8; stroke-linejoin: round; }
.area { fill: currentColor; opacity: 0.14; } .dot { fill: currentColor; }
.tip { fill: transparent; } .tip:hover { fill: var(--soft); fill-opacity: 0.12; }
.c1 { color: var(--c1); } .c2 { color: var(--c2); } .c3 { color: var(--c3); }
.c4 { color: var(--c4); } .c5 { color: var(--c5); } .cbad { color: var(--bad); }
.legend { margin: 2px 0 6px; font-size: 0.84rem; }
.legend span { margin-right: 14px; white-space: nowrap; }
.legend span::before { content: ""; display: inline-block; width: 14px; height: 3px;
  margin-right: 6px; vertical-align: middle; background: currentColor; border-radius: 2px; }
.scroll { overflow-x: auto; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { padding: 7px 12px; text-align: right; white-space: nowrap; }
th { color: var(--soft); font-weight: 500; font-size: 0.86rem; }
tr + tr td, thead + tbody tr td { border-top: 1px solid var(--edge); }
th:first-child, td:first-child { text-align: left; }
.pairs td { text-align: left; white-space: normal; overflow-wrap: anywhere; }
.pairs td:first-child { color: var(--soft); width: 34%; }
)";

}  // namespace

std::string page_head(const std::string& title) {
  return "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src "
         "'unsafe-inline'\">\n<title>" +
         escape_html(title) + "</title>\n<style>" + style + "</style>\n</head>\n<body>\n";
}

std::string tile(const std::string& value, const std::string& name, bool bad) {
  return std::string("<div class=\"tile") + (bad ? " bad" : "") + "\"><b>" + escape_html(value) +
         "</b><span>" + escape_html(name) + "</span></div>\n";
}

std::string cells(const char* kind, const std::vector<std::string>& texts) {
  std::string out = "<tr>";
  for (const std::string& text : texts) {
    out += std::string("<") + kind + ">" + escape_html(text) + "</" + kind + ">";
  }
  return out + "</tr>\n";
}

std::string pairs(const char* id, const std::vector<std::pair<std::string, std::string>>& rows) {
  std::string out =
      std::string("<div class=\"scroll\"><table class=\"pairs\" id=\"") + id + "\"><tbody>\n";
  for (const auto& [name, value] : rows) out += cells("td", {name, value});
  return out + "</tbody></table></div>\n";
}

}  // namespace grey::html
