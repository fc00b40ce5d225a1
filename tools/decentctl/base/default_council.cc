#include "tools/decentctl/base/default_council.h"

#include <unistd.h>

#include <fstream>
#include <optional>
#include <string>

#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd::up {
namespace {

// The default as the user's files state it. Invariant: `client` exists, or is empty.
struct StoredDefault {
  fs::path client{};
  bool is_own = false;  // the user's client.yaml, and not the target of the link
};

StoredDefault ReadStoredDefault(const Environment& environment) {
  const Environment without_choice = [&](const std::string& name) {
    return name == "DECENTD_CLIENT_CONFIG" ? std::nullopt : environment(name);
  };
  if (const auto own = FindClientConfig("", without_choice); own.ok()) return {*own, true};
  std::error_code missing;
  return {fs::canonical(LocalClientLink(environment), missing)};
}

std::string FolderWord(const fs::path& client) {
  return ShellWord(CouncilChoice{.client = client}.Folder());
}

bool ReplacesDefault(const fs::path& client, OtherDefault choice, const Context& context) {
  if (choice != OtherDefault::kAsk) return choice == OtherDefault::kReplace;
  return context
      .Confirms(Concat("Your questions go to another council, that of ", FolderWord(client),
                       ". Make this council your default instead?"))
      .value_or(false);
}

void PointLinkAt(const fs::path& link, const fs::path& client) {
  const std::string next = Concat(link.string(), ".", getpid());
  std::error_code error;
  fs::create_symlink(client, next, error);
  if (!error) fs::rename(next, link, error);
}

void StoreDefault(const fs::path& client, OtherDefault choice, const Context& context) {
  const Environment environment = ProcessEnvironment();
  const fs::path link = LocalClientLink(environment);
  if (link.empty() || !MakeFolders(link.parent_path()).ok()) return;
  const StoredDefault stored = ReadStoredDefault(environment);
  const bool is_other = !stored.client.empty() && !AreClientsOfOneCouncil(stored.client, client);
  const bool replaces =
      is_other ? ReplacesDefault(stored.client, choice, context) : choice == OtherDefault::kReplace;
  if (!stored.is_own) {
    if (replaces || !is_other) PointLinkAt(link, client);
    return;
  }
  // Commands for nodes follow the link also while the user's client.yaml has priority. The mark can
  // be left from a council that was deleted.
  PreferOwnClient();
  PointLinkAt(link, client);
  if (replaces) std::ofstream(LinkPreferenceMark(environment)).flush();
}

}  // namespace

void AddMakeDefaultFlag(CLI::App* command, OtherDefault& choice) {
  command->add_flag_callback(
      "--make-default", [&choice] { choice = OtherDefault::kReplace; },
      "Send later questions to this council, also if your default is another one");
}

bool OfferAsDefault(const Site& site, OtherDefault choice, const Context& context) {
  const Environment environment = ProcessEnvironment();
  const bool is_typed = !environment(kKeepDefaultVariable) || choice == OtherDefault::kReplace;
  if (is_typed) StoreDefault(site.ClientFile(), choice, context);
  const fs::path used = SelectedClientFile("");
  if (is_typed && Exists(used) && !AreClientsOfOneCouncil(used, site.ClientFile())) {
    const bool by_variable = used != ReadStoredDefault(environment).client;
    context.Warn(Concat(
        "your questions still go to the council of ", FolderWord(used),
        ". To ask this one, add --dir ", FolderWord(site.ClientFile()), ", or ",
        by_variable ? "unset DECENTD_CLIENT_CONFIG" : "run this command with --make-default"));
  }
  std::error_code missing;
  return fs::equivalent(used, site.ClientFile(), missing);
}

void PreferOwnClient() {
  std::error_code absent;
  fs::remove(LinkPreferenceMark(ProcessEnvironment()), absent);
}

}  // namespace decentd::up
