// The files and lines that operators write. The first line selects the reader.
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/client_config.h"
#include "node/config/node_config.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/units.h"
#include "tests/codec/test_cluster.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

// Members exchange a roster in both forms, and must get the same cluster id.
void CheckRoster(const absl::StatusOr<Roster>& roster) {
  if (!roster.ok()) return;
  Require(ParseRoster(RenderRoster(*roster), "r").value().cluster_id() == roster->cluster_id());
  Require(ParseRosterLine(EncodeRosterLine(*roster)).value().cluster_id() == roster->cluster_id());
}

void ReadSettings(std::string_view bytes) {
  const std::string_view reader = TakeLine(bytes);
  const auto text = ToUtf8(std::string(bytes));
  if (!text.ok()) return;
  if (reader == "n") {
    ParseNodeConfig(*text, "node.yaml").IgnoreError();
  } else if (reader == "c") {
    ParseClientConfig(*text, "client.yaml").IgnoreError();
  } else if (reader == "r") {
    CheckRoster(ParseRoster(*text, "roster.yaml"));
  } else {
    CheckRoster(ParseRosterLine(*text));
    ParseCards(*text).IgnoreError();
    if (const auto ms = ParseDuration(*text); ms.ok())
      Require(ParseDuration(FormatDuration(*ms)) == ms);
    if (const auto size = ParseSize(*text); size.ok())
      Require(ParseSize(FormatSize(*size)) == size);
  }
}

constexpr char kNodeFile[] = R"(n
listen: "[::1]:7400"
retention: {rounds: 1_000, age: 1h30m}
limits: {max_open_rounds: 1e+02}
http:
  listen: 127.0.0.1:8400
  max_body_bytes: 1.5 MiB
  max_cost_usd_per_day: "0.7"
models:
  answer:
    backend: openai
    url: http://127.0.0.1:1/v1
    model: ollama/a
    extra_body: {a: False, b: [.5, ~, 0x1F]}
  judge:
    backend: exec
    command: [a, 'b']
    timeout: 5m
)";

}  // namespace

Target Configuration() {
  const testing::TestCluster council(2, 1, [](auto& nodes, RosterParameters& parameters) {
    parameters = NewRosterParameters();
    for (RosterNode& node : nodes) node.addresses = {node.name + ".example:7400"};
    nodes[0].owner = "Müller: GmbH";
  });
  const Roster& roster = council.roster();
  return {ReadSettings,
          {kNodeFile,
           "n\nclients: {listen: 127.0.0.1:1}\ngateway: {listen: 127.0.0.1:2}\nmetrics: {listen: "
           "':3'}\n",
           "c\nnodes: ['https://a.example:1', 'b:2']\nroster: r.yaml\n",
           "r\n" + RenderRoster(roster), "\n" + EncodeRosterLine(roster),
           "\n" + EncodeCard(roster.nodes()[0], council.signer(0)).value(), "\n1h30m", "\n1.5 GiB",
           std::string("\n\xff\xfe"
                       "1\0s\0",
                       7)}};
}

}  // namespace decentd::fuzz
