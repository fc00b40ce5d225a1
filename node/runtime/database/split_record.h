// The record of a round with a large Query, on disk and on links (SPEC.md, section 10): its
// bundle, with the root of the parts instead of the Query's body. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/proof/bundle.h"

namespace decentd::split_record {

std::string Encode(Bundle bundle, const Digest& root);
// The length of the bundle without the Query's body.
size_t BundleBytes(std::string_view record);
// No value if the record is a whole bundle.
std::optional<Digest> RootOf(std::string_view record);
// The whole bundle. Errors of DecodeBundle. REQUIRES: the record has a root.
absl::StatusOr<std::string> Complete(std::string_view record, std::string body);

}  // namespace decentd::split_record
