#include "tools/decentctl/asking/tool_list.h"

#include <utility>

#include "node/api/parse_tools.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"

namespace decentd {

absl::StatusOr<ToolList> ReadToolList(std::string_view json) {
  constexpr size_t kShownBytes = 80;
  absl::StatusOr<ToolOffer> offer = ParseTools(json);
  if (!offer.ok()) return offer.status();
  Json tools;
  if (absl::Status read = ReadJson(json, tools); !read.ok()) return read;
  ToolList list{*std::move(offer), {}};
  for (const Json& tool : tools) {
    const absl::StatusOr<ToolOffer> alone = ParseTools(Concat("[", Dump(tool), "]"));
    if (alone.ok() && !alone->tools.empty()) continue;
    list.warnings.push_back(Concat("the tool ", OneLine(Dump(tool), kShownBytes),
                                   " is not supported, so the models do not see it"));
  }
  return list;
}

}  // namespace decentd
