// libFuzzer's entry points. DECENTD_FUZZ names the target. If DECENTD_FUZZ_SEEDS names a folder,
// the target's first inputs are written there.
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <random>

#include "tests/fuzz/target.h"

namespace {
void (*run_target)(std::string_view) = nullptr;
}

extern "C" int LLVMFuzzerInitialize(int*, char***) {
  using namespace decentd::fuzz;
  const std::map<std::string, Target (*)()> targets = {
      {"codec", Codec},         {"bundle", Bundles},
      {"requests", Requests},   {"output", ModelOutput},
      {"scores", Scores},       {"schema", Schemas},
      {"documents", Documents}, {"configuration", Configuration},
      {"secrets", Secrets}};
  const char* name = std::getenv("DECENTD_FUZZ");
  if (name == nullptr || !targets.contains(name)) {
    std::cerr << "DECENTD_FUZZ names no target; see tests/fuzz/run --help\n";
    std::exit(2);
  }
  const Target target = targets.at(name)();
  run_target = target.run;
  if (const char* folder = std::getenv("DECENTD_FUZZ_SEEDS")) {
    for (size_t i = 0; i < target.seeds.size(); ++i) {
      std::ofstream(std::filesystem::path(folder) / ("seed-" + std::to_string(i)))
          << target.seeds[i];
    }
  }
  return 0;
}

extern "C" size_t LLVMFuzzerMutate(uint8_t* data, size_t size, size_t max_size);

// Most changes of bytes only break JSON. Every third mutation gives a member another value instead.
extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size,
                                          unsigned seed) {
  static const std::vector<std::string> values = {"null",
                                                  "true",
                                                  "0",
                                                  "-1",
                                                  "0.5",
                                                  "1e300",
                                                  "18446744073709551615",
                                                  "-9223372036854775808",
                                                  R"("")",
                                                  R"("\ud83d")",
                                                  "[]",
                                                  "[null]",
                                                  "[[]]",
                                                  "[{}]",
                                                  R"(["a"])",
                                                  "{}"};
  std::mt19937 random(seed);
  std::string text(data, data + size);
  const size_t name_end = text.find("\":", random() % (size + 1));
  if (name_end == std::string::npos || random() % 3 != 0)
    return LLVMFuzzerMutate(data, size, max_size);
  text.insert(name_end + 2, values[random() % values.size()] + R"(,"user":)");
  return text.copy(reinterpret_cast<char*>(data), max_size);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  run_target({reinterpret_cast<const char*>(data), size});
  return 0;
}
