#include "node/api/format_param.h"

#include "node/api/common_params.h"
#include "node/base/json/members.h"
#include "node/base/json/schema_flaw.h"

namespace decentd {

std::string ResponseFormatText(const Json& format, const Param& source) {
  std::string text = SchemaText(format, source);
  const std::string flaw =
      llm::SchemaFlaw(nlohmann::json(ValueAt(format, {"json_schema", "schema"})));
  if (!flaw.empty()) source.Refuse("has an invalid schema: " + flaw);
  return text;
}

}  // namespace decentd
