// A stranger's file or a tool's result, in the search for secrets. The first line is its path.
#include <algorithm>
#include <fstream>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "tests/fuzz/target.h"
#include "tools/decentctl/secrets/masking.h"
#include "tools/decentctl/secrets/named_secrets.h"
#include "tools/decentctl/secrets/secret_files.h"
#include "tools/decentctl/secrets/source_keys.h"

namespace decentd::fuzz {
namespace {

void SearchForSecrets(std::string_view input) {
  const std::string path(TakeLine(input));
  // With its own memory, the sanitizer also sees a read before the text.
  const std::vector<char> bytes(input.begin(), input.end());
  const std::string_view text(bytes.data(), bytes.size());
  const key_forms::Keys keys =
      key_forms::LiteralKeys(text, {path, path.empty(), IsSecretFile(path)});
  for (const auto& found : {keys, key_forms::CertainKeys(text), key_forms::NamedSecrets(text)}) {
    for (const std::string_view key : found)
      Require(key.begin() >= text.begin() && key.end() <= text.end());
  }
  review::KnownKeys known;
  known.Add(keys);
  const std::string masked = known.Masked(text, path);
  Require(std::ranges::count(masked, '\n') == std::ranges::count(text, '\n'));
  hook::Masker masker("key");
  for (const std::string& sent : {masked, masker.MaskedResult(text), masker.Masked(text)})
    Require(IsValidUtf8(sent) || !IsValidUtf8(text));
}

}  // namespace

Target Secrets() {
  const std::string data = "x7Kq2Lm9Zr4Tw8Vb3Nc6Hd1Jf5Gs0PyAe7Ui2Ok9Ml4Qa8Ws3Ed6Rf1Tg5Yh0UjK";
  const std::vector<std::string> paths = {"", "a.py", "a.sh", "a.yaml", ".env"};
  const std::vector<std::string> values = {"u7#Q@(z)$(id)&/x9w", "ghp_" + data, "Größe`a`;7!xK"};
  Target target{SearchForSecrets,
                {"a.pem\n-----BEGIN PRIVATE KEY-----\n" + data + "\n-----END PRIVATE KEY-----\n",
                 "\nkty d: '" + data + "' LS0tLS1CRUdJTi" + data,
                 "\n"
                 R"(Bash {"command":"TOKEN=\"x7#Kq2;Lm9\"\nls"})"}};
  std::ifstream forms(SECRET_FORMS);
  Require(forms.is_open());
  for (std::string form; std::getline(forms, form);) {
    const size_t n = target.seeds.size();
    const std::string text =
        absl::StrReplaceAll(form, {{"§", values[n % values.size()]}, {"¶", "\n"}});
    target.seeds.push_back(Concat(paths[n % paths.size()], "\n", text));
  }
  return target;
}

}  // namespace decentd::fuzz
