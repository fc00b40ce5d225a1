// decentctl chat: a conversation with the council, or with one of its models.
#include <unistd.h>

#include <memory>
#include <utility>

#include "node/base/text/text.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/asking/sampling_options.h"
#include "tools/decentctl/chat/chat.h"
#include "tools/decentctl/chat/line_editor.h"
#include "tools/decentctl/chat/slash_commands.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace chat {
namespace {

void Converse(Chat& chat, LineEditor& editor) {
  const Context& context = chat.context();
  TypedText draft;
  while (true) {
    context.err << "\n";
    if (Interruption::Count() > 0) editor.HoldTypedKeys();
    std::optional<TypedText> typed = editor.Read(chat.Prompt(), std::exchange(draft, {}));
    Interruption::Dismiss();
    if (!typed) return;
    if (typed->IsCommand()) {
      const CommandEnd end = RunSlashCommand(chat, typed->Whole());
      if (end == CommandEnd::kExit) return;
      // The next line can be meant only for the readers that this command has failed to choose.
      if (end == CommandEnd::kFailed) editor.HoldTypedKeys();
    } else if (!chat.Send(typed->Whole())) {
      editor.HoldTypedKeys();
      const Screen screen = Screen::Of(STDERR_FILENO);
      context.err << screen.Indented(
          "Enter sends your text again. Ctrl-U or a command clears it, and Up brings it back.", 0);
      draft = *std::move(typed);
    }
  }
}

ExitCode RunChat(const Context& context, const ChatOptions& options) {
  if (options.id && options.id->find_first_not_of("0123456789abcdefABCDEF") != std::string::npos) {
    return context.Fail(ExitCode::kUsage,
                        "expected the id that stands below an answer. To choose a model, put -m "
                        "before it. To ask one question, run 'decentctl ask QUESTION'");
  }
  if (isatty(STDIN_FILENO) == 0 || isatty(STDERR_FILENO) == 0) {
    return context.Fail(
        ExitCode::kUsage,
        "a chat needs a terminal. In a script, run 'decentctl ask', which also reads "
        "a pipe, and follow up with -c");
  }
  Chat chat(context, options);
  if (const ExitCode opened = chat.Open(); opened != ExitCode::kOk) return opened;
  const auto editor = LineEditor::Open(
      [&](std::string_view line) { return CompleteSlashCommand(chat.roster(), line); });
  if (!editor.ok()) return context.Fail(ExitCode::kError, editor.status());
  chat.BeforeEachConsent([&] { (*editor)->HoldTypedKeys(); });
  const Interruption interruption(Interruption::Delays::kAll);
  Converse(chat, **editor);
  chat.AdviseToResume();
  Interruption::Dismiss();
  return ExitCode::kOk;
}

}  // namespace
}  // namespace chat

void AddChatCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<chat::ChatOptions>();
  CLI::App* command =
      app.add_subcommand("chat", "Talk with the council, or with one of its models");
  auto* id = command->add_option_function<std::string>(
      "id", [options](const std::string& word) { options->id = word; },
      "Resume the conversation at the answer with this id, with its members");
  command
      ->add_flag("--continue,-c", options->continues,
                 "Resume your last conversation, with its members")
      ->excludes(id);
  command->add_option("--model,-m", options->chosen.model, kModelFlagHelp);
  AddMembersOption(command, options->chosen.members);
  command->add_option("--system", options->system, "System message for the answering models");
  command
      ->add_option("--file", options->files,
                   "Text, PDF, Office file or picture for your first message; repeatable")
      ->allow_extra_args(false);
  AddEncodingOption(command, options->encoding.emplace());
  command->add_flag("--no-history", options->no_history,
                    "Do not store this conversation for --continue");
  AddSamplingOptions(command, options->sampling);
  AddCostOptions(command, options->cost);
  command->remove_option(command->get_option("--estimate"));
  command->add_option("--timeout", options->timeout, "Maximum time to wait for each answer")
      ->capture_default_str();
  command->add_flag("--wait-for-all", options->wait_for_all,
                    "Wait for each connected member until the deadline");
  AddOnlineOptions(command, *options);
  SetExamples(command, {"decentctl chat", "decentctl chat -m llama3.2 --file letter.pdf",
                        "decentctl chat -c", "decentctl chat 3f9a1c07"});
  SetAction(command, context, [&context, options] { return chat::RunChat(context, *options); });
}

}  // namespace decentd
