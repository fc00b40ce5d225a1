#include "tools/decentctl/tables/evaluate/built_in.h"

#include <filesystem>
#include <vector>

#include "node/base/text/embedded_file.h"
#include "tools/decentctl/base/state_folder.h"

namespace decentd {
const std::vector<EmbeddedFile>& SampleQuestions();  // by cmake/Embed.cmake
}  // namespace decentd

namespace decentd::evaluation {

std::string_view BuiltInQuestions() { return SampleQuestions()[0].content; }

std::string BuiltInState() {
  const std::filesystem::path folder = UserStateFolder();
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  return (error ? std::filesystem::path() : folder) / "sample.evaluation";
}

}  // namespace decentd::evaluation
