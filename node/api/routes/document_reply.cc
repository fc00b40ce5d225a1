#include "node/api/routes/document_reply.h"

#include <string_view>
#include <utility>

#include "node/api/json_request.h"
#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/questions/documents/encoded_pictures.h"

namespace decentd {
namespace {

HttpReply DocumentReply(const absl::StatusOr<Document>& document) {
  if (!document.ok()) {
    return ErrorReply({.message = Concat("the file ", document.status().message()),
                       .code = DocumentErrorCode(document.status())});
  }
  Json json = {{"object", "document"},
               {"type", document->type},
               {"text", document->is_picture() ? "" : document->content},
               {"warnings", Json::array()}};
  if (document->pages != 0) json["pages"] = document->pages;
  for (const DocumentWarning& warning : document->warnings) {
    json["warnings"].push_back({{"code", warning.code}, {"message", warning.message}});
  }
  return {.body = Dump(json) + "\n"};
}

}  // namespace

void ReplyWithDocument(const ApiAccess& access, const Call& call) {
  access.pdfs->Run(call.exchange, [exchange = call.exchange](const RequestAttempt& attempt) {
    std::string name;
    for (const QueryParameter& parameter : QueryParameters(exchange->request().query)) {
      if (parameter.name == "name") name = parameter.value;
    }
    try {
      const std::string& body = exchange->request().body;
      absl::StatusOr<Document> file = ReadDocument(body, name, attempt.read_pdf);
      if (file.ok()) LeaveOutEncodedPictures(*file);
      exchange->Reply(DocumentReply(file));
    } catch (const Refused& refused) {
      exchange->Reply(ErrorReply(refused.error));
    }
  });
}

}  // namespace decentd
