// Splits the body of a large Query into a tree of parts, and joins it again (SPEC.md, section
// 10). The content determines the cuts, so successive steps of a conversation share almost all
// parts. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/digest.h"

namespace decentd::parts {

inline constexpr size_t kMinBodyBytes = 8 * 1024;  // a smaller body would share hardly any part
inline constexpr size_t kMaxPartBytes = 16 * 1024 + 1;
inline constexpr size_t kMaxInTree = 32'768;  // with repetitions
inline constexpr size_t kMaxWanted = 256;     // in one request
inline constexpr size_t kMaxInFrame = 2'048;
inline constexpr size_t kFrameBytes = 1u << 20;  // of the parts in one frame

// The first byte of a part is its level. At level 0, bytes of the body follow. At higher levels,
// digests of parts of the next lower level follow.
struct Tree {
  Digest root;
  std::map<Digest, std::string> parts;
};

// REQUIRES: the body is not empty.
Tree Split(std::string_view body);

// The parts that this part names, in order.
std::vector<Digest> Children(std::string_view part);

struct Joined {
  std::string body;             // complete if no part is missing
  std::vector<Digest> missing;  // the first kMaxWanted
};
using Lookup = std::function<std::optional<std::string>(const Digest&)>;

// Returns no value if the parts are not a tree within the limits.
std::optional<Joined> Join(const Digest& root, const Lookup& lookup);

}  // namespace decentd::parts
