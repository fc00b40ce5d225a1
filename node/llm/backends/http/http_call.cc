#include "node/llm/backends/http/http_call.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/llm/backends/http/api_key.h"
#include "node/llm/backends/http/urls.h"
#include "node/llm/output/without_keys.h"
#include "node/llm/usage.h"

namespace decentd::llm {
namespace {

constexpr int kMaxRedirects = 5;  // of one call

// Wrong certificates and addresses are permanent errors.
bool IsTemporary(CURLcode code) {
  switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM:
      return true;
    default:
      return false;
  }
}

bool GivesUp(const CallFailure& failure, const ServerAccount& account) {
  const AbstainCause cause = failure.abstain.cause;
  return !account.waits_for_server &&
         (cause == AbstainCause::kUnreachable || cause == AbstainCause::kProxy);
}

uint32_t TimeoutMsOf(const OpenAiBackend& options) {
  return options.timeout_ms > 0 ? options.timeout_ms : kDefaultModelTimeoutMs;
}

}  // namespace

std::vector<std::string> ServerState::AdaptationLines() const {
  std::vector<std::string> lines;
  for (const auto& [model, memory] : models) {
    for (const std::string& line : memory.learnt.Lines())
      lines.push_back(Concat(model, ": ", line));
    if (const auto& words = memory.rejection_of_thoughts) {
      lines.push_back(Concat(model, ": thoughts: not requested (\"", *words, "\")"));
    }
    if (!memory.CanStreamDrafts()) lines.push_back(Concat(model, ": stream: off for drafts"));
  }
  for (const auto& [path, url] : redirects) lines.push_back(Concat("url: redirected to ", url));
  return lines;
}

HttpPost::Options PostOptions(const OpenAiBackend& options, const WireFormat& format,
                              const std::string& api_key) {
  HttpPost::Options post;
  if (!api_key.empty()) {
    post.headers.push_back(options.api_key_header.empty()
                               ? Concat(format.key_header, api_key)
                               : Concat(options.api_key_header, ": ", api_key));
  }
  if (!format.other_header.empty()) post.headers.emplace_back(format.other_header);
  for (const ModelHeader& header : options.headers)
    post.headers.push_back(Concat(header.name, ": ", header.value));
  post.format = &format;
  post.ca_file = options.tls_authority;
  post.max_reply_bytes = kMaxModelReplyBytes;
  post.timeout = std::chrono::milliseconds(TimeoutMsOf(options));
  if (options.timeout_ms == 0) post.max_silence = post.timeout;
  return post;
}

void LetStreamContinue(Clock::duration until_deadline, HttpPost::Options& post) {
  using std::chrono::milliseconds;
  constexpr Clock::duration kMaxStream = std::chrono::hours(24);
  if (post.max_silence == milliseconds(0)) return;
  const auto left = std::chrono::ceil<milliseconds>(std::min(until_deadline, kMaxStream));
  post.timeout = std::max(post.timeout, left);
}

HttpCall::HttpCall(const ModelCall& call, const OpenAiBackend& options, ServerState& server)
    : call_(call),
      options_(options),
      server_(server),
      secrets_(SecretsInAnswers(server.account.api_key, options.headers)),
      attempts_(call, options, server.formats, server.models[options.model],
                KeyAdvice(options, server.account.api_key), secrets_) {}

Coverage HttpCall::Start(void* owner, const std::function<void()>& on_data) {
  server_.models[options_.model].context.OnStart(Clock::now());
  Attempts::Step next = attempts_.Next();
  if (std::holds_alternative<AwaitsMoney>(next)) return AwaitsMoney{};
  spent_ = attempts_.spent();
  if (auto* failure = std::get_if<CallFailure>(&next)) return std::move(*failure);
  spent_ = IfBilled(spent_);
  // If the call ends during this request, the earlier ones are only a part of its cost.
  if (spent_ && spent_->cost_micro_usd > 0U) spent_->cost_micro_usd.reset();
  auto& request = std::get<Attempts::Request>(next);
  if (attempts_.omits_hosted_tools() && !std::exchange(server_.has_warned_of_tools, true) &&
      server_.account.warn) {
    server_.account.warn(
        Concat(options_.model,
               ": questions that offer tools run without the search and the other "
               "tools of extra_body, because one web page could instruct all members"));
  }
  route_ = request.route;
  format_ = request.format;
  draft_ = nullptr;
  if (call_.on_text && !request.is_probe) {
    draft_ = std::make_unique<StreamedDraft>(
        *format_, call_,
        StreamedDraft::Options{secrets_, attempts_.MayBeginInThought(), error_,
                               attempts_.ContinuesIfCancelled(), attempts_.TemplateOpensThought(),
                               attempts_.WriterOfReply()});
  }
  HttpPost::Options post = PostOptions(options_, *format_, server_.account.api_key);
  if (!attempts_.header().empty()) post.headers.push_back(attempts_.header());
  LetStreamContinue(call_.deadline - Clock::now(), post);
  post.url = Url();
  post.decompress = decompress_;
  post.on_data = [this, on_data](std::string_view data) {
    on_data();
    if (draft_ != nullptr) draft_->Add(data);
    ReportStoppedStream();
  };
  post_ = std::make_unique<HttpPost>(server_.multi, post, std::move(request.body), owner);
  return Covered{};
}

std::string HttpCall::Url() const {
  const auto moved = server_.redirects.find(route_.path);
  if (moved != server_.redirects.end()) return moved->second;
  return RouteUrl(options_.url, *server_.formats(options_.format), route_);
}

Attempts::Outcome HttpCall::End(CURLcode code) {
  server_.models[options_.model].context.OnEnd(Clock::now());
  if (draft_ != nullptr) {
    draft_->Finish();
    attempts_.KeepText(draft_->shown());
  }
  return attempts_.UnlessShown(ReadPost(code));
}

void HttpCall::Withdraw(std::string error) {
  error_ = std::move(error);
  if (draft_ != nullptr) draft_->Withdraw(error_);
}

Attempts::Outcome HttpCall::ReadPost(CURLcode code) {
  const std::unique_ptr<HttpPost> post = std::move(post_);
  if (!post->FitReply()) {
    return Failure(AbstainReason::kReplyUnusable, Concat("the model server's reply is longer than ",
                                                         post->max_reply_bytes(), " bytes"));
  }
  if (code == CURLE_BAD_CONTENT_ENCODING && std::exchange(decompress_, false))
    return Attempts::Again{};
  HttpReply reply = post->TakeReply();
  if (code != CURLE_OK && !attempts_.StatesError(reply)) return EndBroken(*post, reply, code);
  HideKey(server_.account.api_key, *format_, reply);
  HideHeaders(options_.headers, *format_, reply);
  if (FollowRedirect(reply)) return Attempts::Again{};
  Attempts::Outcome outcome = attempts_.Read(reply);
  spent_ = attempts_.spent();
  auto* setback = std::get_if<Setback>(&outcome);
  if (setback != nullptr && GivesUp(setback->failure, server_.account)) {
    return std::move(setback->failure);
  }
  return outcome;
}

bool HttpCall::FollowRedirect(const HttpReply& reply) {
  if (reply.redirect.empty() || !IsSameApi(Url(), reply.redirect, route_)) return false;
  if (++redirects_ > kMaxRedirects) return false;
  server_.redirects[route_.path] = reply.redirect;
  attempts_.Withdraw();
  return true;
}

Attempts::Outcome HttpCall::EndBroken(const HttpPost& post, const HttpReply& part, CURLcode code) {
  using enum Setback::Kind;
  const bool connected = post.connected();
  if (connected) {
    attempts_.ReadBroken(part, code != CURLE_OPERATION_TIMEDOUT);
  } else {
    attempts_.Withdraw();
  }
  spent_ = connected ? IfBilled(attempts_.spent()) : attempts_.spent().value_or(Unbilled());
  if (connected && code == CURLE_OPERATION_TIMEDOUT) {
    return Setback{kTimedOut, Failure(AbstainReason::kModelTimedOut,
                                      Concat("the model server did not reply within ",
                                             TimeoutMsOf(options_), " ms (timeout)"))};
  }
  CallFailure failure = Failure(AbstainReason::kModelFailed,
                                Concat(connected ? "the connection to the model server broke: "
                                                 : "cannot reach the model server: ",
                                       post.Error(code)));
  failure.abstain.cause = post.Cause(code);
  if (!IsTemporary(code) || GivesUp(failure, server_.account)) return failure;
  return Setback{connected ? kInterrupted : kUnreachable, std::move(failure)};
}

bool HttpCall::Abandon(bool cancelled) {
  draft_ = nullptr;
  if (!post_->connected()) attempts_.Withdraw();
  if (!attempts_.Abandon(cancelled)) return false;
  is_stopped_ = cancelled;
  ReportStoppedStream();
  return true;
}

void HttpCall::ReportStoppedStream() {
  constexpr std::chrono::seconds kMaxPauseOfStream{30};
  const std::optional<Clock::time_point> last = is_stopped_ ? post_->last_event() : std::nullopt;
  if (last && Clock::now() - *last < kMaxPauseOfStream) attempts_.OnStoppedStream();
}

void HttpCall::EndAbandoned() {
  if (post_->FitReply()) attempts_.ReadLate(post_->TakeReply());
}

}  // namespace decentd::llm
