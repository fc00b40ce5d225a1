// Finds the account of this machine that has opened a TCP connection. Thread-safe.
#pragma once

#include <sys/types.h>

#include <optional>

namespace decentd {

// The user of the other end of `socket`. No value if the kernel does not know it: the other end is
// closed, is on another machine or in another network namespace, or belongs to a user outside this
// user namespace.
std::optional<uid_t> OwnerOfOtherEnd(int socket);

}  // namespace decentd
