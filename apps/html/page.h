// What the HTML pages with results have in common: one style sheet, and pieces that go with it.
// They need nothing from elsewhere, no script either. Pure.
#pragma once
#include <string>
#include <utility>
#include <vector>

namespace grey::html {

/// Everything up to and with <body>.
std::string page_head(const std::string& title);
/// One figure with its name, to be put beside others in a <div class="tiles">.
std::string tile(const std::string& value, const std::string& name, bool bad = false);
/// A row of a table; `kind` is "th" or "td".
std::string cells(const char* kind, const std::vector<std::string>& texts);
/// A table of names and values.
std::string pairs(const char* id, const std::vector<std::pair<std::string, std::string>>& rows);

}  // namespace grey::html
