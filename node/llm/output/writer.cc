#include "node/llm/output/writer.h"

namespace decentd::llm {

ModelKind KindOfModel(const Requirements& documented) {
  if (!documented.Has(Quirk::kClosed)) return ModelKind::kOpen;
  return documented.Has(Quirk::kToolCode) ? ModelKind::kGemini : ModelKind::kClosed;
}

TextRoute RouteOfText(const Requirements& documented) {
  if (!documented.Has(Quirk::kClosed) || !documented.Has(Quirk::kOfMaker)) {
    return TextRoute::kGateway;
  }
  return documented.Has(Quirk::kAtOwnAddress) ? TextRoute::kDirect : TextRoute::kProxy;
}

}  // namespace decentd::llm
