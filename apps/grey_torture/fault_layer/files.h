// The faults of files, for writes that come another way than through the C library.
#pragma once
#include <sys/types.h>

#include <cstddef>

namespace grey::torture {

/// What a process says to people and to its peers is no disk's business.
bool is_on_disk(int file) noexcept;
/// True while any fault of disks is on.
bool disks_misbehave() noexcept;

/// pwrite(2) with the faults that are on. For a file opened with O_DSYNC these include those of
/// syncs: it stalls before anything is written, and fails after all is.
ssize_t faulty_pwrite(int file, const void* bytes, std::size_t size, off_t offset) noexcept;

}  // namespace grey::torture
