#include "cluster/store/key_text.h"

#include <array>
#include <cstdio>

namespace grey::cluster {

static constexpr std::size_t shown_bytes_max = 64;

std::string show_key(ByteView key) {
  std::string out = "\"";
  for (const char c : key.substr(0, shown_bytes_max)) {
    if (c == '"' || c == '\\') {
      out += {'\\', c};
    } else if (c >= ' ' && c <= '~') {
      out += c;
    } else {
      std::array<char, 8> code{};
      std::snprintf(code.data(), code.size(), "\\x%02x", static_cast<unsigned char>(c));
      out += code.data();
    }
  }
  out += key.size() > shown_bytes_max ? "...\"" : "\"";
  return out;
}

std::string show_name(const KeyName& name) {
  return "tenant=" + show_key(name.tenant()) + " key=" + show_key(name.key());
}

}  // namespace grey::cluster
