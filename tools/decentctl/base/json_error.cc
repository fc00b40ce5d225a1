#include "tools/decentctl/base/json_error.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

std::streamsize OutputWatch::xsputn(const char* text, std::streamsize size) {
  has_output_ |= size > 0;
  return target_->sputn(text, size);
}

OutputWatch::int_type OutputWatch::overflow(int_type byte) {
  if (byte == traits_type::eof()) return traits_type::not_eof(byte);
  has_output_ = true;
  return target_->sputc(traits_type::to_char_type(byte));
}

std::string JsonError(ExitCode code, std::string_view message) {
  const auto& status = *std::ranges::find(kExitCodeMeanings, code, &ExitCodeMeaning::code);
  const std::string_view words = message.empty() ? status.meaning : Trim(message);
  return DumpJson({{"error", {{"code", status.name}, {"message", words}}}});
}

}  // namespace decentd
