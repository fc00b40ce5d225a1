// An HTTP POST request of a libcurl multi handle. The constructor starts the transfer, and the
// destructor cancels it. Only for the thread of the multi handle.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "curl/curl.h"
#include "node/llm/backends/http/http_reply.h"
#include "node/llm/backends/wire_format.h"

namespace decentd::llm {

// Whether the URL's host is this machine: localhost, 127.0.0.0/8 or ::1.
bool IsLoopbackUrl(const std::string& url);

// Initialises libcurl once for the process.
void InitialiseCurl();

class HttpPost {
 public:
  struct Options {
    std::string url;
    // "Name: value", in addition to the headers for JSON. Only this host receives them, because the
    // transfer does not follow redirects.
    std::vector<std::string> headers;
    const WireFormat* format = nullptr;  // joins long streams
    std::string ca_file;
    size_t max_reply_bytes = 0;
    std::chrono::milliseconds timeout{};      // of the whole exchange
    std::chrono::milliseconds max_silence{};  // before and between a stream's events; 0: no limit
    bool decompress = true;                   // false for proxies that announce a wrong encoding
    std::function<void(std::string_view)> on_data{};  // also receives the body, in pieces
  };

  // The multi handle's messages contain `owner` as CURLINFO_PRIVATE. Without a body, the method
  // is GET.
  HttpPost(CURLM* multi, const Options& options, std::string body, void* owner);
  ~HttpPost();
  HttpPost(const HttpPost&) = delete;
  HttpPost& operator=(const HttpPost&) = delete;

  // Some servers and proxies keep a complete stream open. From `next_check` on, IsLeftOpen checks
  // this once. The caller then ends the transfer.
  std::chrono::steady_clock::time_point next_check() const;
  bool IsLeftOpen(std::chrono::steady_clock::time_point now);
  // After this time, the caller ends the transfer as timed out. `next_check` is never later.
  std::chrono::steady_clock::time_point end_of_patience() const;
  // Of the latest data with more than a ping. No value before the first.
  std::optional<std::chrono::steady_clock::time_point> last_event() const { return last_event_; }

  bool connected() const;  // whether the server was reached so far

  // For use after the end of the transfer:
  HttpReply TakeReply();
  // Whether the reply has at most max_reply_bytes(). Joins the chunks of a longer stream first.
  bool FitReply();
  size_t max_reply_bytes() const { return max_reply_bytes_; }
  std::string Error(CURLcode code) const;  // no secrets
  AbstainCause Cause(CURLcode code) const;

 private:
  static size_t Receive(char* data, size_t size, size_t count, void* self);
  static size_t ReceiveHeader(char* data, size_t size, size_t count, void* self);
  void FindEnd(std::string_view added);
  void CheckEncodings(std::string_view list);
  std::string PlainProxy() const;  // as HttpReply::proxy

  CURLM* const multi_;
  const WireFormat& format_;
  const std::string url_;
  const size_t max_reply_bytes_;
  const std::string body_;
  const std::function<void(std::string_view)> on_data_;
  const std::chrono::milliseconds max_silence_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::optional<std::chrono::steady_clock::time_point> last_event_;
  HttpReply reply_;
  std::chrono::steady_clock::time_point next_check_ = std::chrono::steady_clock::time_point::max();
  size_t open_line_bytes_ = 0;  // behind the body's last line break
  bool ended_ = false;          // a complete line was the last event
  size_t header_bytes_ = 0;
  int encodings_ = 0;
  std::string refusal_;  // why the headers ended the transfer
  bool may_use_proxy_ = false;
  char error_[CURL_ERROR_SIZE] = {};
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_;
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy_;
};

}  // namespace decentd::llm
