#include "node/config/node_template.h"

#include "node/base/text/text.h"
#include "node/config/yaml_document.h"

namespace decentd {
namespace {

// MODELS.md has examples for other servers.
std::string Model(std::string_view name) {
  return Concat("  ", name, ":\n    backend: openai\n    url: http://127.0.0.1:8080/v1\n",
                "    model: default\n");
}

}  // namespace

std::string RenderNodeConfig(const NodeTemplate& values) {
  return Concat(
      "# A decentd node. 'decentctl config show' lists all settings, 'decentctl config check' checks "
      "them.\n"
      "name: ", YamlScalar(values.name), "\n",
      "identity_key: identity.key\n",
      values.encrypted_key ? "# passphrase_file: passphrase   # with mode 0600\n" : "",
      "data_directory: ", YamlScalar(values.data_directory), "\n",
      "roster: ", YamlScalar(values.roster), "\n",
      "peers:\n"
      "  listen: ", YamlScalar(values.peers_listen), "\n",
      "# OpenAI's API, the dashboard, and decentctl.\n"
      "http:\n"
      "  listen: ", YamlScalar(values.http_listen), "\n",
      values.worker || values.evaluator ? "# docs/use/MODELS.md has examples for model servers.\nmodels:\n" : "",
      values.worker ? Model("answer") : "", values.evaluator ? Model("judge") : "");
}

}  // namespace decentd
