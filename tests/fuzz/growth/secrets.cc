// Checks that the search for secrets takes linear time, also in a stranger's text.
//
//   secrets_growth < tests/decentctl/hook_secrets.txt
//
// Repeats each form of the input in several ways, and compares the processor time for two sizes.
// The exit status is 1 if a byte of a larger text costs over 2.5 times as much.
#include <algorithm>
#include <ctime>
#include <iostream>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "tools/decentctl/secrets/masking.h"
#include "tools/decentctl/secrets/source_keys.h"

namespace decentd {
namespace {

// Both exceed the search's own windows. With quadratic time, the ratio approaches 8.
constexpr size_t kSmallBytes = 24 << 10, kLargeBytes = 8 * kSmallBytes;
constexpr double kMaxRatio = 2.5;

// A text that repeats `body` between its two ends. Each § becomes another secret.
struct Shape {
  std::string start{}, body{}, end{};
};

std::string TextOf(const Shape& shape, size_t bytes) {
  std::mt19937 random(1);
  std::string text = shape.start;
  while (text.size() < bytes) {
    std::string secret = "x7Kq2Lm9";
    while (secret.size() < 32) secret += "bcdfgkqxzBCDFGKQXZ0123456789"[random() % 28];
    text += absl::StrReplaceAll(shape.body, {{"§", secret}, {"¶", "\n"}});
  }
  return text + shape.end;
}

double SecondsPerByte(const std::string& text) {
  const std::clock_t start = std::clock();
  review::KnownKeys keys;
  keys.Add(key_forms::LiteralKeys(text, {"a.yaml"}));
  keys.Add(key_forms::CertainKeys(text));
  keys.Masked(text, "a.yaml");
  hook::Masker masker("key");
  masker.MaskedResult(text);
  masker.Masked(text);
  return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC /
         static_cast<double>(text.size());
}

std::vector<Shape> ShapesOf(std::istream& forms) {
  std::vector<Shape> shapes;
  for (std::string form; std::getline(forms, form);) {
    if (form.starts_with('#')) continue;
    shapes.push_back({"", form + " "});
    shapes.push_back({"", form.substr(0, form.find("§")) + std::string(60, '.')});  // never ends
  }
  for (const char* body : {"ghp_§¶", "https://a.org/§ ", "ldap mysql -pa ", "a", "key", "'", "\\"})
    shapes.push_back({"", body});
  for (const char* body : {"$(a", "`a", ";", "§"}) {
    shapes.push_back({"password:\n  ", body});
    shapes.push_back({"curl -u a:", body, " a.org"});
  }
  shapes.push_back({"https://a.org", "/§"});
  shapes.push_back({"-----BEGIN PRIVATE KEY-----\n", "§§¶"});
  shapes.push_back({"user,password\n", "a,§¶"});
  return shapes;
}

}  // namespace
}  // namespace decentd

int main() {
  using namespace decentd;
  const std::vector<Shape> shapes = ShapesOf(std::cin);
  double largest = 0;
  for (const Shape& shape : shapes) {
    SecondsPerByte(TextOf(shape, 1000));  // compiles the patterns
    const double small = SecondsPerByte(TextOf(shape, kSmallBytes));
    const std::string text = TextOf(shape, kLargeBytes);
    double large = SecondsPerByte(text);
    if (large > 2 * small) large = std::min(large, SecondsPerByte(text));  // it can be noise
    largest = std::max(largest, large / small);
    std::cout << large / small << "\t" << large * 1e6 << " s/MB\t"
              << absl::StrReplaceAll(shape.start + shape.body, {{"\n", "¶"}}) << std::endl;
  }
  std::cout << "The largest ratio of " << shapes.size() << " texts is " << largest << ".\n";
  return largest > kMaxRatio ? 1 : 0;
}
