#include "node/llm/backends/http/http_post.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdlib>
#include <mutex>
#include <new>
#include <utility>

#include "absl/strings/str_split.h"
#include "node/base/http/authorities.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/llm/backends/http/reply_body.h"

namespace decentd::llm {
namespace {

constexpr long kConnectTimeoutMs = 10'000;  // leaves time for a retry elsewhere
constexpr long kProbeSeconds = 15;
constexpr int kMaxUnacknowledgedMs = 60'000;  // for data and probes
constexpr std::chrono::seconds kWaitAfterLastEvent{1};
// With interim replies and trailers. Before version 8.3, libcurl keeps any number of headers.
constexpr size_t kMaxHeaderBytes = size_t{256} << 10;

int LimitUnacknowledgedTime(void* /*data*/, curl_socket_t socket, curlsocktype /*purpose*/) {
  setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &kMaxUnacknowledgedMs, sizeof(int));
  return CURL_SOCKOPT_OK;
}

// Gateways send comments and pings also while their model is silent.
bool HasStreamEvent(std::string_view data) {
  return std::ranges::any_of(Split(data, '\n'), [](std::string_view line) {
    return line.find('{') != line.npos && !ContainsAny(line, {"\"ping\"", "\"keepalive\""});
  });
}

}  // namespace

bool IsLoopbackUrl(const std::string& url) {
  const std::string host = ParseUrl(url).value_or(Url()).host;
  in_addr address{};
  if (inet_pton(AF_INET, host.c_str(), &address) == 1) {
    return (ntohl(address.s_addr) >> 24) == 127;
  }
  return host == "localhost" || host.ends_with(".localhost") || host == "[::1]";
}

void InitialiseCurl() {
  static std::once_flag once;
  std::call_once(once, [] { curl_global_init(CURL_GLOBAL_DEFAULT); });
}

HttpPost::HttpPost(CURLM* multi, const Options& options, std::string body, void* owner)
    : multi_(multi),
      format_(*options.format),
      url_(options.url),
      max_reply_bytes_(options.max_reply_bytes),
      body_(std::move(body)),
      on_data_(options.on_data),
      max_silence_(options.max_silence),
      headers_(nullptr, curl_slist_free_all),
      easy_(curl_easy_init(), curl_easy_cleanup) {
  if (easy_ == nullptr) throw std::bad_alloc();
  auto header = [&](const std::string& line) {
    curl_slist* longer = curl_slist_append(headers_.get(), line.c_str());
    if (longer == nullptr) throw std::bad_alloc();
    headers_.release();
    headers_.reset(longer);
  };
  // The empty Expect disables the wait for "100 Continue".
  std::vector<std::string> lines = {"Content-Type: application/json", "Accept: application/json",
                                    "Expect:"};
  for (const std::string& line : options.headers) {  // replaces an earlier one of its name
    const std::string name = LowerCase(line.substr(0, line.find(':') + 1));
    std::erase_if(lines, [&](const std::string& old) { return LowerCase(old).starts_with(name); });
    lines.push_back(line);
  }
  for (const std::string& line : lines) header(line);

  CURL* easy = easy_.get();
  curl_easy_setopt(easy, CURLOPT_URL, options.url.c_str());
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers_.get());
  // Proxies do not receive the key.
  curl_easy_setopt(easy, CURLOPT_HEADEROPT, static_cast<long>(CURLHEADER_SEPARATE));
  // No proxy can reach this machine's own address. Otherwise the environment decides.
  if (IsLoopbackUrl(options.url)) {
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
  } else {
    for (const char* name :
         {"http_proxy", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}) {
      may_use_proxy_ = may_use_proxy_ || std::getenv(name) != nullptr;
    }
  }
  curl_easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, options.decompress ? "gzip, deflate" : nullptr);
  curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(options.timeout.count()));
  curl_easy_setopt(easy, CURLOPT_POSTFIELDS, body_.data());
  curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body_.size()));
  if (body_.empty()) curl_easy_setopt(easy, CURLOPT_HTTPGET, 1L);
  curl_easy_setopt(easy, CURLOPT_USERAGENT, "decentd");
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
#if LIBCURL_VERSION_NUM >= 0x075500
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
#else
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS, static_cast<long>(CURLPROTO_HTTP | CURLPROTO_HTTPS));
#endif
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 1L);
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 2L);
  TrustAuthorities(easy, options.url, options.ca_file);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, kConnectTimeoutMs);
  // A kept connection is dead after a change of the network. And if it ends without a reply,
  // libcurl silently sends the request again, which can be billed twice.
  curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
  curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
  // Probes find a dead connection, and keep routers from forgetting one while the model thinks.
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, kProbeSeconds);
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, kProbeSeconds);
  // The limit also ends a long request that a busy server leaves unread. Loopback never needs it.
  if (!IsLoopbackUrl(options.url)) {
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, &LimitUnacknowledgedTime);
  }
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error_);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &HttpPost::Receive);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, this);
  curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, &HttpPost::ReceiveHeader);
  curl_easy_setopt(easy, CURLOPT_HEADERDATA, this);
  curl_easy_setopt(easy, CURLOPT_PRIVATE, owner);
  curl_multi_add_handle(multi_, easy);
}

HttpPost::~HttpPost() { curl_multi_remove_handle(multi_, easy_.get()); }

size_t HttpPost::Receive(char* data, size_t size, size_t count, void* self) {
  auto* post = static_cast<HttpPost*>(self);
  const size_t bytes = size * count;
  post->reply_.body.append(data, bytes);
  post->FindEnd({data, bytes});
  if (HasStreamEvent({data, bytes})) post->last_event_ = std::chrono::steady_clock::now();
  if (post->on_data_) post->on_data_({data, bytes});
  // Twice the limit, so that joining needs linear time in total.
  const bool fits = post->reply_.body.size() <= 2 * post->max_reply_bytes_ || post->FitReply();
  return fits ? bytes : 0;  // 0 ends the transfer
}

// Behind the last event, further data such as pings does not postpone the check.
void HttpPost::FindEnd(std::string_view added) {
  const size_t unread = open_line_bytes_ + added.size(), line_end = added.rfind('\n');
  open_line_bytes_ = line_end == added.npos ? unread : added.size() - line_end - 1;
  if (ended_) return;
  next_check_ = std::chrono::steady_clock::now() + kWaitAfterLastEvent;
  // In another body, a line can look like an event, and be only a part of the reply.
  const auto type = reply_.headers.find("content-type");
  if (line_end == added.npos || type == reply_.headers.end() ||
      !ContainsAny(LowerCase(type->second), {"event-stream", "ndjson"})) {
    return;
  }
  const std::string_view body = reply_.body;
  ended_ = HasLastEvent(format_, body.substr(body.size() - unread, unread - open_line_bytes_));
}

std::chrono::steady_clock::time_point HttpPost::end_of_patience() const {
  if (max_silence_.count() == 0) return std::chrono::steady_clock::time_point::max();
  return last_event_.value_or(start_) + max_silence_;
}

std::chrono::steady_clock::time_point HttpPost::next_check() const {
  return std::min(next_check_, end_of_patience());
}

bool HttpPost::IsLeftOpen(std::chrono::steady_clock::time_point now) {
  if (now < next_check_) return false;
  next_check_ = std::chrono::steady_clock::time_point::max();
  if (ended_) reply_.body.resize(reply_.body.size() - open_line_bytes_);
  return ended_ || HasLastEvent(format_, reply_.body);
}

bool HttpPost::FitReply() {
  if (reply_.body.size() > max_reply_bytes_) CompactStream(format_, reply_.body);
  return reply_.body.size() <= max_reply_bytes_;
}

size_t HttpPost::ReceiveHeader(char* data, size_t size, size_t count, void* self) {
  auto* post = static_cast<HttpPost*>(self);
  const std::string_view line(data, size * count);
  if (line.starts_with("HTTP/")) {  // the next headers after "100 Continue" or those of a proxy
    post->reply_.headers.clear();
  } else if (const size_t colon = line.find(':'); colon != std::string_view::npos) {
    const std::string name = LowerCase(line.substr(0, colon));
    const std::string_view value = line.substr(colon + 1);
    post->reply_.headers[name] = Trim(value);
    if (name == "content-encoding" || name == "transfer-encoding") post->CheckEncodings(value);
  }
  post->header_bytes_ += line.size();
  if (post->header_bytes_ > kMaxHeaderBytes) {
    post->refusal_ = Concat("the reply's headers are longer than ", kMaxHeaderBytes, " bytes");
  }
  return post->refusal_.empty() ? line.size() : 0;  // 0 ends the transfer
}

// libcurl also inflates what it has not requested, and checks no timeout meanwhile. gzip expands a
// packet at most a thousand times. Brotli, zstd and nested encodings expand it to gigabytes.
void HttpPost::CheckEncodings(std::string_view list) {
  for (const auto& part : absl::StrSplit(LowerCase(list), ',')) {
    const std::string_view name = Trim(std::string_view(part.data(), part.size()));
    if (name == "gzip" || name == "x-gzip" || name == "deflate") ++encodings_;
    if (encodings_ > 1 || name == "br" || name == "zstd") {
      refusal_ =
          "the reply has a compression that was not requested; only one layer of gzip or "
          "deflate is read";
    }
  }
}

HttpReply HttpPost::TakeReply() {
  curl_easy_getinfo(easy_.get(), CURLINFO_RESPONSE_CODE, &reply_.status);
  const char* redirect = nullptr;
  curl_easy_getinfo(easy_.get(), CURLINFO_REDIRECT_URL, &redirect);
  if (redirect != nullptr) reply_.redirect = redirect;
  reply_.proxy = PlainProxy();
  return std::move(reply_);
}

// Before version 8.7, libcurl does not report whether it has used a proxy. The connection's other
// end shows this without a second reader of no_proxy.
std::string HttpPost::PlainProxy() const {
  const char* ip = nullptr;
  long port = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_PRIMARY_IP, &ip);
  curl_easy_getinfo(easy_.get(), CURLINFO_PRIMARY_PORT, &port);
  const Url server = ParseUrl(url_).value_or(Url());
  const bool is_plain = server.scheme == "http";
  if (!may_use_proxy_ || !is_plain || ip == nullptr || port <= 0) return "";
  const std::string& host = server.host;
  in_addr address{};
  const bool other_host = inet_pton(AF_INET, host.c_str(), &address) == 1 && host != ip;
  if (!other_host && (server.port.empty() ? "80" : server.port) == Concat(port)) return "";
  return ContainsAny(ip, {":"}) ? Concat("[", ip, "]:", port) : Concat(ip, ":", port);
}

bool HttpPost::connected() const {
  curl_off_t microseconds = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_PRETRANSFER_TIME_T, &microseconds);
  // Newer versions of libcurl also set that time after a failed connection.
  long sent = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_REQUEST_SIZE, &sent);
  return microseconds > 0 && sent > 0;
}

AbstainCause HttpPost::Cause(CURLcode code) const {
  long tunnel = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_HTTP_CONNECTCODE, &tunnel);
  // Some proxies close the connection if they cannot reach the server.
  const bool closed = code == CURLE_GOT_NOTHING && !PlainProxy().empty();
  if (tunnel >= 300 || closed || code == CURLE_COULDNT_RESOLVE_PROXY || code == CURLE_PROXY) {
    return AbstainCause::kProxy;
  }
  return connected() ? AbstainCause::kOther : AbstainCause::kUnreachable;
}

std::string HttpPost::Error(CURLcode code) const {
  if (!refusal_.empty()) return refusal_;
  std::string error = error_[0] != '\0' ? error_ : curl_easy_strerror(code);
  if (error.find("wrong version number") != std::string::npos) {
    error += "; the server does not use TLS, so try http:// in the address";
  } else if (const std::string advice = AdviceOnAuthorities(code, error); !advice.empty()) {
    error += advice;
  } else if (may_use_proxy_ && Cause(code) != AbstainCause::kOther) {
    error +=
        "; a proxy is set in the environment, so list the server's host in no_proxy if it is "
        "not meant for this server";
  }
  return error;
}

}  // namespace decentd::llm
