// Limits of LIMITS.md that are too slow or too hard to observe from outside of a node.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "crypto/tls_identity.h"
#include "node/api/ask/repeated_requests.h"
#include "node/base/http/http_server.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/loose_json.h"
#include "node/base/json/reader.h"
#include "node/codec/peer_codec.h"
#include "node/config/roster_line.h"
#include "node/core/canonical_arguments.h"
#include "node/llm/backends/schemas.h"
#include "node/llm/output/python_calls.h"
#include "node/runtime/database/part_tree.h"
#include "node/runtime/driver.h"
#include "node/runtime/frame_reader.h"
#include "storage/mem_store.h"
#include "tests/api/fake_council.h"
#include "tests/core/signed.h"

namespace decentd::testing {
namespace {

template <class Accepts>
void ExpectLimit(size_t limit, const Accepts& accepts) {
  EXPECT_TRUE(accepts(limit)) << limit;
  EXPECT_FALSE(accepts(limit + 1)) << limit;
}

std::string Nested(size_t levels) {
  return std::string(levels, '[') + "1" + std::string(levels, ']');
}

std::string Times(size_t count, const std::string& part) {
  std::string text;
  for (size_t i = 0; i < count; ++i) text += part;
  return text;
}

std::string Padded(std::string text, size_t size) {
  text.resize(size, '\n');
  return text;
}

TEST(InputLimits, AnyJson) {
  const auto object = [](size_t n) { return "{" + Times(n - 1, R"("":0,)") + R"("":0})"; };
  ExpectLimit(128, [](size_t n) { return CheckJson(Nested(n)).ok(); });
  ExpectLimit(5'000, [&](size_t n) { return CheckJson(object(n)).ok(); });
  EXPECT_TRUE(
      absl::IsOutOfRange(CheckJson("[" + Times(1'000, object(1'000) + ",") + object(1) + "]")));
  EXPECT_TRUE(absl::IsOutOfRange(CheckJson("[" + Times(1'999'999, "0,") + "0]")));
}

TEST(InputLimits, CheckAgainstASchema) {
  using nlohmann::json;
  const json text = {{"type", "string"}};
  ExpectLimit(200, [&](size_t levels) {
    json schema = text;
    for (size_t i = 0; i < levels; ++i) schema = {{"allOf", json::array({std::move(schema)})}};
    return !llm::SchemaViolation(schema, 1).empty();
  });
  for (const size_t items : {10'000, 1'000'000}) {
    json list(items, "a");
    list.push_back(1);
    EXPECT_EQ(llm::SchemaViolation({{"items", text}}, list).empty(), items == 1'000'000);
  }
}

TEST(InputLimits, ExpandedReferences) {
  auto schema = ParseJson<nlohmann::ordered_json>(
      R"({"type": "object", "properties": {"a": {"$ref": "#"}, "b": {"$ref": "#"}}})");
  const size_t before = schema.dump().size();
  llm::MakePlainSchema(schema);
  EXPECT_GT(schema.dump().size(), 4 * before);
  EXPECT_LT(schema.dump().size(), 20 * before);  // with the descriptions of remaining references

  schema = ParseJson<nlohmann::ordered_json>(
      R"({"$ref": "#/$defs/a", "$defs": {"a": {"type": "array", "items": {"$ref": "#/$defs/a"}}}})");
  llm::MakePlainSchema(schema);
  ExpectLimit(10, [&](size_t n) {
    return schema.contains(nlohmann::ordered_json::json_pointer(Times(n, "/items")));
  });
}

TEST(InputLimits, FieldsOfAQuery) {
  ChatMessage calls{};  // has 514 fields
  calls.role = "assistant";
  calls.tool_calls.resize(128);
  for (ToolCall& call : calls.tool_calls) {
    call.id = call.name = "f";
    call.arguments = "{}";
  }
  const SignedCluster cluster(1);
  for (const size_t count : {500U, 511U}) {
    Query query = cluster.cluster.MakeQuery("?");
    std::vector<ChatMessage> messages(count, calls);
    messages.push_back(query.messages.back());
    query.messages = std::move(messages);
    EXPECT_EQ(DecodeQuery(EncodeBody(query)).has_value(), count == 500);
  }
}

TEST(InputLimits, LevelsOfParts) {
  ExpectLimit(9, [](size_t levels) {
    std::map<Digest, std::string> tree;
    Digest root = Sha256("text");
    for (size_t level = 0; level < levels; ++level) {
      const std::string part = static_cast<char>(level) + std::string(root.View());
      root = Sha256(part);
      tree[root] = part;
    }
    return parts::Join(root, [&](const Digest& digest) { return tree.at(digest); }).has_value();
  });
}

TEST(InputLimits, PartsInAFrame) {
  const SignedCluster cluster(4);
  const MemStore store;
  FrameReader reader(cluster.verifier, store);
  peer::v1::Frame frame;
  const auto accepts = [&](auto* list, size_t count) {
    list->set_round_id(std::string(32, 'r'));
    while (std::cmp_less(list->parts_size(), count)) list->add_parts("part");
    const std::vector<Input> inputs = reader.Read(At(1), frame).inputs;
    return inputs.empty() || !std::holds_alternative<input::Fault>(inputs[0]);
  };
  frame.mutable_query_offer()->set_root(std::string(32, 'd'));
  ExpectLimit(2'048, [&](size_t n) { return accepts(frame.mutable_query_offer(), n); });
  ExpectLimit(256, [&](size_t n) { return accepts(frame.mutable_parts(), n); });
}

TEST(InputLimits, NestingOfPythonCalls) {
  ToolOffer offer;
  offer.tools.emplace_back().name = "f";
  ExpectLimit(23, [&](size_t n) {
    return !llm::PythonCalls(offer, "f(a=" + Nested(n) + ")").calls.empty();
  });
}

TEST(InputLimits, NestingOfScores) {
  ExpectLimit(25, [](size_t n) { return llm::FindLooseJson(Nested(n)).complete; });
}

TEST(InputLimits, ExponentsOfArguments) {
  ExpectLimit(9, [](size_t n) {
    return CanonicalArguments(R"({"a":1e)" + std::string(n, '9') + "}", {}).has_value();
  });
}

TEST(InputLimits, CertificateOfAPeer) {
  const auto identity = NewEd25519Signer();
  const std::array keys = {identity->public_key()};
  const std::string leaf = MakeTlsIdentity(*identity).value().certificate_pem;
  ExpectLimit(16 << 10, [&](size_t n) { return IdentifyLeaf(Padded(leaf, n), keys).ok(); });
}

TEST(InputLimits, RosterAsOneLine) {
  std::vector<RosterNode> nodes(1);
  nodes[0].name = "alice";
  nodes[0].key = NewEd25519Signer()->public_key();
  nodes[0].addresses = {"127.0.0.1:7400"};
  const std::string line = EncodeRosterLine(Roster(1, nodes, {}));
  ExpectLimit(512 << 10, [&](size_t n) { return ParseRosterLine(Padded(line, n)).ok(); });
}

TEST(InputLimits, RememberedRequests) {
  ExpectLimit(4'096, [](size_t n) {
    RepeatedRequests requests;
    HttpRequest request;
    const auto join = [&](size_t key) {
      request.idempotency_key = std::to_string(key);
      return requests.Join({{}, request}, nullptr);
    };
    const auto first = join(0);
    for (size_t i = 1; i < n; ++i) join(i);
    return join(0) == first;
  });
}

// Counts the faults of node 1 before the first one of another node.
struct FaultCounter final : Links, Models {
  void Send(NodeIndex /*to*/, FramePtr /*frame*/) override {}
  void Broadcast(FramePtr /*frame*/) override {}
  std::vector<PeerState> States() const override { return {}; }
  void CountFault(NodeIndex peer) override {
    if (peer != At(1)) total.set_value(count);
    ++count;
  }
  void Answer(AnswerRequest /*request*/, AnswerDone /*done*/) override {}
  void Judge(JudgeRequest /*request*/, JudgeDone /*done*/) override {}
  void PrepareJudge(JudgeRequest /*request*/) override {}
  void Cancel(const RoundId& /*round*/) override {}

  int count = 0;
  std::promise<int> total;
};

TEST(InputLimits, WaitingFramesOfOnePeer) {
  constexpr int kFitting = (32 << 20) / 256;  // an empty frame is a fault, and counts as 256 bytes
  const SignedCluster cluster(4);
  MemStore store;
  FaultCounter faults;
  std::future<int> total = faults.total.get_future();
  Driver driver(cluster.verifier, store, faults, "test", [](const auto&... /*line*/) {});
  for (int i = 0; i < kFitting + 10; ++i) driver.OnFrame(At(1), {});
  driver.OnFrame(At(2), {});
  Output first;
  auto replica =
      Replica::Recover(cluster.roster(), {.self = At(0), .retention = {}},
                       cluster.cluster.signer(0), cluster.verifier, store, Driver::Clock(), &first);
  driver.Start(std::move(replica).value(), std::move(first), faults);
  EXPECT_EQ(total.get(), kFitting);
  driver.Stop();
}

// Connects to a server of this process. Both ends get the smallest buffers, so that the server
// notices each read of the client.
int ConnectUnbuffered(int port) {
  const int smallest = 1;
  sockaddr_in address{};
  auto* any = reinterpret_cast<sockaddr*>(&address);
  for (int listener = 0; listener < 1'024; ++listener) {
    socklen_t size = sizeof address;
    if (getsockname(listener, any, &size) != 0 || ntohs(address.sin_port) != port) continue;
    setsockopt(listener, SOL_SOCKET, SO_SNDBUF, &smallest, sizeof smallest);
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(client, SOL_SOCKET, SO_RCVBUF, &smallest, sizeof smallest);
    EXPECT_EQ(connect(client, any, size), 0);
    return client;
  }
  return -1;
}

TEST(InputLimits, AReaderThatProgressesTooSlowly) {
  constexpr size_t kReplyBytes = 40 << 10;  // has 1 s + 2 s, but the reader needs 5 s
  HttpHandler handler;
  handler.admit = [](const HttpRequest& /*request*/) {
    Admitted admitted{};
    admitted.handle = [](const auto& exchange) {
      exchange->Reply({.body = std::string(kReplyBytes, 'x')});
    };
    return admitted;
  };
  handler.answered = [](const auto&... /*reply*/) {};
  const auto server =
      HttpServer::Start({"127.0.0.1", 0}, nullptr, {.write_time = std::chrono::seconds(1)}, handler)
          .value();
  const int client = ConnectUnbuffered(server->address().port);
  const std::string request = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
  ASSERT_GT(send(client, request.data(), request.size(), 0), 0);
  size_t received = 0;
  std::array<char, 256> part{};
  while (recv(client, part.data(), part.size(), MSG_WAITALL) > 0) {
    received += part.size();
    std::this_thread::sleep_for(std::chrono::milliseconds(32));
  }
  close(client);
  EXPECT_GT(received, 0U);
  EXPECT_LT(received, kReplyBytes);
}

}  // namespace
}  // namespace decentd::testing
