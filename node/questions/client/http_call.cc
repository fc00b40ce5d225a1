#include "node/questions/client/http_call.h"

#include <curl/curl.h>

#include <cstdlib>
#include <memory>
#include <mutex>
#include <new>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "node/base/http/authorities.h"

namespace decentd {
namespace {

constexpr long kConnectTimeoutMs = 5'000;
// A node sends a comment every 10 s in a silent stream. Without it, the connection is dead.
constexpr long kMaxSilenceSeconds = 30;

using Easy = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;
using Headers = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

struct Receiver {
  CURL* easy;
  const HttpCall& call;
  HttpResponse response = {};
  bool too_long = false;

  static size_t Receive(char* data, size_t size, size_t count, void* self) {
    auto& [easy, call, response, too_long] = *static_cast<Receiver*>(self);
    const size_t bytes = size * count;
    long status = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    if (call.on_data != nullptr && status == 200) {
      call.on_data({data, bytes});
      return bytes;
    }
    too_long = response.body.size() + bytes > call.max_reply_bytes;
    if (too_long) return 0;  // ends the transfer
    response.body.append(data, bytes);
    return bytes;
  }
};

// curl_easy_perform would notice a cancellation only once in a second.
CURLcode PerformUnless(CURL* easy, const std::function<bool()>& cancelled) {
  constexpr int kPollMs = 100;
  const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi(curl_multi_init(),
                                                                    curl_multi_cleanup);
  curl_multi_add_handle(multi.get(), easy);
  int count = 0;
  while (curl_multi_perform(multi.get(), &count) == CURLM_OK && count > 0 && !cancelled()) {
    curl_multi_poll(multi.get(), nullptr, 0, kPollMs, nullptr);
  }
  const CURLMsg* ended = curl_multi_info_read(multi.get(), &count);
  const CURLcode code = ended != nullptr ? ended->data.result : CURLE_ABORTED_BY_CALLBACK;
  curl_multi_remove_handle(multi.get(), easy);
  return code;
}

void Add(Headers& headers, const std::string& line) {
  curl_slist* longer = curl_slist_append(headers.get(), line.c_str());
  if (longer == nullptr) throw std::bad_alloc();
  headers.release();
  headers.reset(longer);
}

bool HasProxy() {
  for (const char* name : {"http_proxy", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}) {
    if (std::getenv(name) != nullptr) return true;
  }
  return false;
}

absl::Status ErrorOfTransfer(CURL* easy, const NodeAddress& node, CURLcode code, const char* error) {
  curl_off_t sent = 0;
  curl_easy_getinfo(easy, CURLINFO_PRETRANSFER_TIME_T, &sent);
  if (code == CURLE_OPERATION_TIMEDOUT && sent > 0) {
    return absl::DeadlineExceededError("the node did not reply in time");
  }
  std::string message = error[0] != '\0' ? error : curl_easy_strerror(code);
  if (long cause = 0; code == CURLE_COULDNT_CONNECT &&
                      curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &cause) == CURLE_OK && cause != 0) {
    message = absl::AsciiStrToLower(std::generic_category().message(static_cast<int>(cause)));
  }
  if (message.find("wrong version number") != std::string::npos) {
    message = absl::StrCat(kTlsFailure, message, "; the node does not use TLS, so try http://");
  } else if (const std::string advice = AdviceOnAuthorities(code, message); !advice.empty()) {
    message = absl::StrCat(kTlsFailure, message, advice);
  } else if (sent == 0 && !node.IsLoopback() && HasProxy()) {
    absl::StrAppend(&message, "; the environment names a proxy, so add the node's host to no_proxy ",
                    "if the proxy cannot reach it");
  }
  return absl::UnavailableError(message);
}

}  // namespace

absl::StatusOr<HttpResponse> Perform(const NodeAddress& node, const HttpClientOptions& options,
                                     const HttpCall& call) {
  static std::once_flag once;
  std::call_once(once, [] { curl_global_init(CURL_GLOBAL_DEFAULT); });
  const Easy owned(curl_easy_init(), curl_easy_cleanup);
  if (owned == nullptr) throw std::bad_alloc();
  CURL* easy = owned.get();
  Headers headers(nullptr, curl_slist_free_all);
  for (const std::string& line : call.headers) Add(headers, line);
  for (const std::string& line : options.headers) Add(headers, line);
  if (!options.api_key.empty()) Add(headers, "Authorization: Bearer " + options.api_key);
  Add(headers, "Expect:");  // do not wait for "100 Continue"
  if (call.method != "GET") {
    Add(headers, "Content-Type: " + call.content_type);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, call.body.data());
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, call.method.c_str());
  }
  Receiver receiver{easy, call};
  char error[CURL_ERROR_SIZE] = {};
  curl_easy_setopt(easy, CURLOPT_URL, (node.url + call.path).c_str());
  if (!node.socket.empty()) curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, node.socket.c_str());
  if (node.IsLoopback()) curl_easy_setopt(easy, CURLOPT_PROXY, "");
  curl_easy_setopt(easy, CURLOPT_HEADEROPT, static_cast<long>(CURLHEADER_SEPARATE));
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy, CURLOPT_USERAGENT, "decentctl");
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, kConnectTimeoutMs);
  if (call.timeout != absl::InfiniteDuration()) {
    // Both this conversion and libcurl can lose a millisecond. A call that timed out before its
    // caller's deadline would look like a failed node.
    const int64_t milliseconds = std::max<int64_t>(absl::ToInt64Milliseconds(call.timeout), 0) + 2;
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(milliseconds));
  }
  if (call.on_data != nullptr) {
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, kMaxSilenceSeconds);
  }
  TrustAuthorities(easy, node.url, options.tls_authority);
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &Receiver::Receive);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &receiver);
  const auto& cancelled = call.cancelled ? call.cancelled : options.cancelled;
  const CURLcode code = cancelled ? PerformUnless(easy, cancelled) : curl_easy_perform(easy);
  if (receiver.too_long) {
    return absl::ResourceExhaustedError(
        absl::StrCat("the node's reply is longer than ", call.max_reply_bytes, " bytes"));
  }
  if (code != CURLE_OK) return ErrorOfTransfer(easy, node, code, error);
  long status = 0;
  curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
  receiver.response.status = static_cast<int>(status);
  return std::move(receiver.response);
}

}  // namespace decentd
