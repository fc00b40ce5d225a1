// decentctl key show and passphrase.
#include <memory>
#include <string>
#include <utility>

#include "crypto/keyfile.h"
#include "crypto/secret_bytes.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/passphrase.h"

namespace decentd {
namespace {

struct KeyArguments {
  std::string file;
  std::string old_passphrase_file, new_passphrase_file;
  bool remove = false;
  bool json = false;
};

ExitCode RunShow(const KeyArguments& arguments, const Context& context) {
  std::string file = arguments.file;
  if (file.empty()) {
    // This command has no --dir, which the error would advise.
    if (!ChooseCouncil("", {}).ok()) {
      return context.Fail(ExitCode::kUsage,
                          "this folder does not belong to your default council; add the path of a "
                          "key file");
    }
    const absl::StatusOr<OnlineSetup> setup = SetUpOnline({}, context.invocation);
    if (absl::IsFailedPrecondition(setup.status())) return context.Fail(setup.status());
    if (!setup.ok() || !setup->config) {
      return context.Fail(ExitCode::kUsage, "no key; add the path of a key file");
    }
    file = setup->config->key;
    context.err << "decentctl: using " << file << "\n";
  }
  const absl::StatusOr<KeyFileInfo> info = ReadKeyFileInfo(file);
  if (!info.ok()) return context.Fail(info.status());
  const std::string key = info->public_key.Hex();
  context.out << (arguments.json ? DumpJson({{"public_key", key}, {"encrypted", info->encrypted}})
                                 : key + "\n");
  return ExitCode::kOk;
}

ExitCode RunPassphrase(const KeyArguments& arguments, const Context& context) {
  absl::StatusOr<std::string> before =
      GetPassphraseOf(arguments.file, arguments.old_passphrase_file);
  if (!before.ok()) return context.Fail(before.status());
  absl::StatusOr<std::string> after = std::string();
  if (!arguments.remove) after = GetNewPassphrase({arguments.new_passphrase_file, true});
  if (!after.ok()) {
    WipeString(*before);
    return context.Fail(after.status());
  }
  const absl::Status changed =
      ChangePassphrase(arguments.file, std::move(*before), std::move(*after));
  if (!changed.ok()) return context.Fail(changed);
  context.err << (arguments.remove ? "Removed" : "Changed") << " the passphrase of "
              << arguments.file << ".\n";
  return ExitCode::kOk;
}

}  // namespace

void AddKeyCommands(CLI::App& app, Context& context) {
  CLI::App* key = app.add_subcommand("key", "Show a key, or change its passphrase");
  key->require_subcommand(1);
  const auto arguments = std::make_shared<KeyArguments>();

  CLI::App* show = key->add_subcommand("show", "Print the public key of a key file");
  constexpr const char* kFileHelp = "Key file, for example identity.key or client.key";
  show->add_option("FILE", arguments->file, std::string(kFileHelp) + " (default: the client's)");
  AddJsonFlag(show, arguments->json);
  SetExamples(show, {"decentctl key show alice/identity.key"});
  SetAction(show, context, [arguments, &context] { return RunShow(*arguments, context); });

  CLI::App* passphrase =
      key->add_subcommand("passphrase", "Set, change or remove the passphrase of a key file");
  passphrase->add_option("FILE", arguments->file, kFileHelp)->required();
  passphrase->add_option("--old-passphrase-file", arguments->old_passphrase_file,
                         "File with the present passphrase, mode 0600 (default: prompt)");
  CLI::Option* new_file =
      passphrase->add_option("--new-passphrase-file", arguments->new_passphrase_file,
                             "File with the new passphrase, mode 0600 (default: prompt)");
  passphrase->add_flag("--remove", arguments->remove, "Remove the passphrase")
      ->excludes(new_file);
  SetExamples(passphrase, {"decentctl key passphrase alice/identity.key",
                           "decentctl key passphrase alice/identity.key --remove"});
  SetAction(passphrase, context,
            [arguments, &context] { return RunPassphrase(*arguments, context); });
}

}  // namespace decentd
