#include "tools/decentctl/rounds/no_proof.h"

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"

namespace decentd {

std::string WhyNoProof(std::string_view bytes) {
  constexpr std::string_view kExport = "export or download it again";
  if (IsBlank(bytes)) return Concat("the file is empty; ", kExport);
  const std::string format = BinaryFormat(bytes);
  if (!format.empty() && format != kUnknownBinary) {
    return Concat("the file has another format (", format,
                  "); if it is an archive, unpack it first");
  }
  if (bytes.starts_with("BZh") || bytes.starts_with("\3757zXZ") ||
      bytes.starts_with("7z\xBC\xAF")) {
    return "the file is compressed; unpack it first";
  }
  if (format.empty() && IsValidUtf8(bytes)) {
    return Concat("the file has text, such as a report or a web page, instead of a proof; ",
                  kExport);
  }
  return "";
}

}  // namespace decentd
