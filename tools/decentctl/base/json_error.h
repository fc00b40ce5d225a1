// With --json, standard output always has a document: the command's report, or else its error.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

#include "tools/decentctl/base/exit_codes.h"

namespace decentd {

// A filter in front of a stream's buffer, which notes whether a command has written to the stream.
class OutputWatch : public std::streambuf {
 public:
  explicit OutputWatch(std::ostream& stream) : stream_(stream), target_(stream.rdbuf(this)) {}
  ~OutputWatch() override { stream_.rdbuf(target_); }
  OutputWatch(const OutputWatch&) = delete;
  OutputWatch& operator=(const OutputWatch&) = delete;

  bool has_output() const { return has_output_; }

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override;
  int_type overflow(int_type byte) override;
  int sync() override { return target_->pubsync(); }

  std::ostream& stream_;
  std::streambuf* const target_;
  bool has_output_ = false;
};

// {"error": {"code", "message"}}. Without a message, it has the meaning of the exit status.
std::string JsonError(ExitCode code, std::string_view message);

}  // namespace decentd
