// What the functions of the layer share.
#pragma once
#include <dlfcn.h>

#include "apps/grey_torture/fault_layer/control.h"

#define GREY_REPLACES extern "C" __attribute__((visibility("default")))

namespace grey::torture {

/// Null before the layer's start, and in a process that was given no file.
FaultControl* control() noexcept;

/// The function of that name that would have been called without the layer.
template <typename Function>
Function* next(const char* name) noexcept {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

}  // namespace grey::torture
