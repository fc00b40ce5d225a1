// The ports in folders of the first quickstart, release 31b3fe3.
#pragma once

namespace decentd::up {

// The first port of the section `clients`, relative to the base. These nodes serve HTTP there.
inline constexpr int kStoredClientPorts = 101;

}  // namespace decentd::up
