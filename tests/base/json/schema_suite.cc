// Runs files of the official tests of JSON Schema, from a clone of
// https://github.com/json-schema-org/JSON-Schema-Test-Suite:
//
//   schema_suite CLONE/tests/draft2020-12/*.json
//
// Prints each wrong result, and the totals. The exit status is 1 if a valid value is rejected.
#include <fstream>
#include <iostream>
#include <sstream>

#include "node/base/json/json_schema.h"
#include "node/base/json/reader.h"

int main(int argc, char** argv) {
  int values[2] = {}, wrong[2] = {};  // of invalid and of valid values
  for (int i = 1; i < argc; ++i) {
    std::ostringstream text;
    text << std::ifstream(argv[i]).rdbuf();
    const auto groups = decentd::ParseJson<nlohmann::json>(text.str());
    if (!groups.is_array()) {
      std::cerr << argv[i] << " is not a file of the test suite\n";
      return 2;
    }
    for (const auto& group : groups) {
      for (const auto& test : group.at("tests")) {
        const bool valid = test.at("valid");
        ++values[valid];
        if (decentd::llm::SchemaViolation(group.at("schema"), test.at("data")).empty() == valid)
          continue;
        ++wrong[valid];
        std::cout << (valid ? "rejected " : "accepted ") << argv[i] << " "
                  << group.at("description") << " " << test.at("description") << "\n";
      }
    }
  }
  std::cout << wrong[1] << " of " << values[1] << " valid values are rejected\n"
            << wrong[0] << " of " << values[0] << " invalid values are accepted\n";
  return wrong[1] == 0 && values[1] > 0 ? 0 : 1;
}
