// The requests of clients. The first line is the route.
#include <variant>

#include "node/api/routes/formats.h"
#include "tests/codec/test_cluster.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

// Peers must accept each conversation that a reader accepts.
void ReadClientRequest(std::string_view body) {
  static const testing::TestCluster cluster(4);
  const Roster& roster = cluster.roster();
  const std::string_view path = TakeLine(body);
  for (const ClientFormat& format : ClientFormats()) {
    if (format.path != path) continue;
    const auto read = ReadRequest(format.read, body, {roster});
    if (const ApiError* error = std::get_if<ApiError>(&read)) {
      Require(error->status / 100 == 4);
      continue;
    }
    Query query = cluster.MakeQuery();
    static_cast<Conversation&>(query) = std::get<ChatRequest>(read);
    query.candidates = std::get<ChatRequest>(read).candidates;
    Require(DecodeQuery(EncodeBody(query)).has_value());
  }
}

}  // namespace

Target Requests() {
  return {ReadClientRequest,
          {
              R"(/v1/chat/completions
{"model":"decent-3","temperature":1,"top_p":0.5,"seed":1,"stop":["a"],"max_tokens":9,"stream":true,
"reasoning_effort":"low","prompt_cache_key":"k","max_cost_usd":1,"max_total_tokens":5,
"response_format":{"type":"json_schema","json_schema":{"name":"a","schema":{}}},
"messages":[{"role":"developer","content":"a"},{"role":"user","name":"n","content":"b"}]})",
              R"(/v1/chat/completions
{"model":"decent","tools":[{"type":"function","function":{"name":"f","parameters":{}}}],
"tool_choice":{"type":"function","function":{"name":"f"}},"messages":[
{"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUQAOw=="}}]},
{"role":"assistant","tool_calls":[{"id":"a","function":{"name":"f","arguments":"{}"}}]},
{"role":"tool","tool_call_id":"a","content":[{"type":"text","text":"é"}]}]})",
              R"(/v1/responses
{"model":"decent-auto","instructions":"a","reasoning":{"effort":"low"},
"tools":[{"type":"namespace","name":"n","tools":[{"type":"function","name":"f"}]}],"input":[
{"role":"user","content":[{"type":"input_text","text":"b"}]},
{"type":"function_call","call_id":"b","name":"f","arguments":"{}"},
{"type":"function_call_output","call_id":"b","output":"c"}]})",
              R"(/v1/messages
{"model":"decent","max_tokens":9,"thinking":{"type":"enabled","budget_tokens":2000},
"system":[{"type":"text","text":"a","cache_control":{"type":"ephemeral"}}],"stop_sequences":["a"],
"tools":[{"name":"f","input_schema":{}}],"tool_choice":{"type":"any"},"messages":[
{"role":"user","content":"b"},
{"role":"assistant","content":[{"type":"tool_use","id":"c","name":"f","input":{"x":1}}]},
{"role":"user","content":[{"type":"tool_result","tool_use_id":"c","is_error":true,"content":[
{"type":"image","source":{"type":"base64","data":"R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUQAOw=="}}]}]}]})",
              R"(/v1/judgements
{"question":"a","min_score":15,"answers":["b",{"content":"c"}]})"}};
}

}  // namespace decentd::fuzz
