// A member that never votes. It prints the bytes of each frame and notice that it receives.
// Usage: listening_member DIRECTORY_OF_THE_MEMBER
#include <spdlog/sinks/null_sink.h>
#include <unistd.h>

#include <iostream>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "crypto/keyfile.h"
#include "node/config/roster_file.h"
#include "node/transport/grpc_links.h"

namespace decentd {
namespace {

class Printer final : public LinkReceiver {
 public:
  void OnLinkUp(NodeIndex /*peer*/) override {}
  void OnLinkDown(NodeIndex /*peer*/) override {}
  void OnFrame(NodeIndex /*peer*/, peer::v1::Frame frame) override {
    Print(frame.SerializeAsString());
  }
  void Print(const std::string& bytes) {
    const std::lock_guard lock(mutex_);
    std::cout << bytes << std::flush;
  }

 private:
  std::mutex mutex_;
};

void Listen(const std::string& directory) {
  const Roster roster = LoadRoster(directory + "/roster.yaml").value();
  const auto key = LoadKeyFile(directory + "/identity.key", "").value();
  Printer printer;
  LinkOptions options;
  options.self = roster.FindKey(key->public_key()).value();
  options.roster = &roster;
  options.tls = MakeTlsIdentity(*key).value();
  options.boot = static_cast<uint64_t>(getpid());
  options.log =
      std::make_shared<spdlog::logger>("", std::make_shared<spdlog::sinks::null_sink_mt>());
  options.receiver = &printer;
  options.on_notice_link = [](NodeIndex /*peer*/) {};
  options.on_notice = [&printer](NodeIndex /*peer*/, const std::string& bytes) {
    printer.Print(bytes);
  };
  const std::string& address = roster.node(options.self).addresses.front();
  const auto server = PeerServer::Start({address, options.tls, options.log}).value();
  options.server = server.get();
  const auto links = GrpcLinks::Start(std::move(options)).value();
  pause();
}

}  // namespace
}  // namespace decentd

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: listening_member DIRECTORY\n";
    return 2;
  }
  decentd::Listen(argv[1]);
  return 0;
}
