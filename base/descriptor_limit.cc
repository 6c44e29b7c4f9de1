#include "base/descriptor_limit.h"

#include <sys/resource.h>

#include "base/check.h"

namespace grey {

std::uint64_t raise_descriptor_limit() {
  rlimit limit{};
  GREY_CHECK(::getrlimit(RLIMIT_NOFILE, &limit) == 0);
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  const bool is_raised =
      limit.rlim_cur < limit.rlim_max && ::setrlimit(RLIMIT_NOFILE, &raised) == 0;
  return is_raised ? raised.rlim_cur : limit.rlim_cur;
}

}  // namespace grey
