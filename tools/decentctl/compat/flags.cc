#include "tools/decentctl/compat/flags.h"

#include "node/config/client_config.h"
#include "node/text/host_port.h"
#include "node/text/text.h"

namespace decentd {
namespace {

void AddOldOption(CLI::App* command, const Context& context, const std::string& old_name,
                  const std::string& name, const std::function<void(const std::string&)>& set) {
  const auto warn_and_set = [=, &context](const std::string& value) {
    context.Warn(Concat(old_name, " is replaced by ", name));
    if (command->count(name) > 0) throw CLI::ExcludesError(old_name, name);
    set(value);
  };
  command->add_option_function<std::string>(old_name, warn_and_set)->group("");
}

std::string ClientsSection(const std::string& listen) {
  const absl::StatusOr<HostPort> address = ParseHostPort(listen, /*allow_any_port=*/true);
  if (!address.ok() || !IsLoopback(address->host)) {
    throw CLI::ValidationError("--client-listen", "expected 127.0.0.1:PORT, found " + listen);
  }
  return Concat("# For gRPC clients (COMPATIBILITY.md).\nclients:\n  listen: ", YamlScalar(listen),
                "\n");
}

void AcceptOldSchemes(CLI::App& command, const Context& context) {
  for (CLI::App* inner : command.get_subcommands({})) AcceptOldSchemes(*inner, context);
  CLI::Option* node = command.get_option_no_throw("--node");
  if (node == nullptr) return;
  node->transform([&context](std::string address) {
    using Schemes = std::pair<std::string_view, std::string_view>;
    for (const auto& [old, scheme] : {Schemes("tls://", "https://"), {"insecure://", "http://"}}) {
      if (!address.starts_with(old)) continue;
      context.Warn(Concat("--node ", old, " is replaced by ", scheme));
      address.replace(0, old.size(), scheme);
    }
    return address;
  });
}

}  // namespace

void AddOldInitFlags(CLI::App* init, const Context& context, std::string& http_listen,
                     std::string& more_settings) {
  AddOldOption(init, context, "--client-listen", "--http-listen", [&](const std::string& listen) {
    http_listen = listen;
    more_settings = ClientsSection(listen);
  });
  AddOldOption(init, context, "--gateway", "--http-listen", [&, init](const std::string& listen) {
    if (listen.empty()) return;
    http_listen = listen;
    const std::vector<std::string>& addresses = init->get_option("--address")->results();
    if (!more_settings.empty() || addresses.empty()) return;
    const absl::StatusOr<HostPort> peers = ParseHostPort(addresses.front());
    if (peers.ok()) more_settings = ClientsSection(Concat("127.0.0.1:", peers->port + 1000));
  });
}

void AddOldClientFlags(CLI::App* init, const Context& context, std::vector<std::string>& nodes) {
  const auto use_tls = [&context, &nodes] {
    context.Warn("--tls is replaced by --node https://HOST:PORT");
    if (nodes.empty()) nodes = {HttpOptions{}.listen};
    for (std::string& node : nodes) node = WithScheme("https://", node);
  };
  init->add_flag_callback("--tls", use_tls)->group("");
}

void AddOtherOldFlags(CLI::App& app, const Context& context) {
  AcceptOldSchemes(app, context);
  CLI::App* drill = app.get_subcommand("drill");
  AddOldOption(drill, context, "--liars", "--faulty", [drill](const std::string& count) {
    drill->get_option("--faulty")->add_result(count)->run_callback();
  });
}

}  // namespace decentd
