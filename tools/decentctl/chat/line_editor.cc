#include "tools/decentctl/chat/line_editor.h"

#include <histedit.h>
#include <sys/auxv.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <clocale>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <iostream>
#include <utility>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::chat {
namespace {

constexpr char kMarkPastes[] = "\x1b[?2004h", kPlainPastes[] = "\x1b[?2004l";
constexpr wchar_t kKeyOfDraft[] = L"\x1f";  // Read sends it, so that a handler inserts the draft
constexpr wchar_t kKeyOfClear = L'\x15';    // Ctrl-U
constexpr size_t kMaxListedCandidates = 60;

// libedit asks the C library for the widths of characters. The archive has its own C library, whose
// loader is the running program, with the table beside it.
locale_t NewUtf8Locale() {
  const bool needs_own_table = getauxval(AT_BASE) == 0 && std::getenv("LOCPATH") == nullptr;
  std::error_code ignored;
  const std::filesystem::path loader = std::filesystem::read_symlink("/proc/self/exe", ignored);
  if (needs_own_table) setenv("LOCPATH", (loader.parent_path() / "locale").c_str(), 1);
  locale_t locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (needs_own_table) unsetenv("LOCPATH");
  if (locale == nullptr) locale = newlocale(LC_CTYPE_MASK, "", nullptr);
  return locale != nullptr ? locale : newlocale(LC_CTYPE_MASK, "C", nullptr);
}

// The rest of the program keeps the locale "C".
class ScopedLocale {
 public:
  explicit ScopedLocale(locale_t locale) : before_(uselocale(locale)) {}
  ~ScopedLocale() { uselocale(before_); }
  ScopedLocale(const ScopedLocale&) = delete;
  ScopedLocale& operator=(const ScopedLocale&) = delete;

 private:
  locale_t before_;
};

std::wstring Wide(std::string_view text) {
  std::wstring wide;
  while (!text.empty()) wide += static_cast<wchar_t>(TakeCharacter(text));
  return wide;
}

std::string Narrow(const wchar_t* begin, const wchar_t* end) {
  std::string text;
  for (; begin != end; ++begin) text += Utf8Of(static_cast<char32_t>(*begin));
  return text;
}

bool IsDumbTerminal() {
  const char* name = std::getenv("TERM");
  return name == nullptr || std::string_view(name) == "dumb";
}

std::string CommonBeginning(const std::vector<std::string>& texts) {
  const auto [first, last] = std::ranges::minmax(texts);
  const auto bytes = static_cast<size_t>(std::ranges::mismatch(first, last).in1 - first.begin());
  return std::string(Utf8Prefix(first, bytes));
}

// The bytes of standard input. A paste is read in blocks, and all else singly, so that the keys of
// later lines stay with the terminal until a Read or Hold needs them.
class Keyboard {
 public:
  // No value at the end of the input.
  std::optional<char32_t> ReadCharacter() {
    constexpr size_t kMaxCharacterBytes = 4;
    if (unread_.empty() && !ReadMore(1)) return std::nullopt;
    const auto is_begun = [&] {
      const auto lead = static_cast<uint8_t>(unread_[0]);
      return unread_.size() < std::min<size_t>(utf8proc_utf8class[lead], kMaxCharacterBytes);
    };
    while (is_begun()) {
      if (!ReadMore(1)) return std::nullopt;
    }
    std::string_view rest = unread_;
    const char32_t code = TakeCharacter(rest);
    unread_.erase(0, unread_.size() - rest.size());
    return code;
  }

  // Up to its end mark. If the terminal has lost this mark, Ctrl-C ends the paste.
  std::string ReadPaste() {
    size_t end = unread_.find(kEndOfPaste);
    while (end == std::string::npos) {
      const size_t known = unread_.size();
      if (!ReadMore(1 << 16)) break;
      if (std::string_view(unread_).substr(known) == "\x03") {
        unread_.pop_back();
        break;
      }
      end = unread_.find(kEndOfPaste, known - std::min(known, kEndOfPaste.size()));
    }
    std::string paste = unread_.substr(0, end);
    unread_.erase(0, paste.size() + kEndOfPaste.size());
    return paste;
  }

  // REQUIRES: the terminal does not wait for whole lines.
  void Hold() {
    int waiting = 0;
    if (ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting > 0) ReadMore(waiting);
    for (std::string& line : LinesOfKeys(std::exchange(unread_, {}))) {
      held_.push_back(std::move(line));
    }
  }

  size_t held_lines() const { return held_.size(); }

  // REQUIRES: it holds one.
  void ReleaseLine() {
    unread_.insert(0, held_.front());
    held_.pop_front();
  }

 private:
  bool ReadMore(size_t limit) {
    std::string block(limit, '\0');
    ssize_t count = 0;
    do {
      count = read(STDIN_FILENO, block.data(), limit);
    } while (count < 0 && errno == EINTR);
    if (count > 0) unread_.append(block, 0, static_cast<size_t>(count));
    return count > 0;
  }

  std::string unread_;
  std::deque<std::string> held_;  // each without its Enter
};

class Libedit : public LineEditor {
 public:
  explicit Libedit(Completer completer) : completer_(std::move(completer)) {}
  ~Libedit() override {
    if (editor_ != nullptr) el_end(editor_);
    if (!is_dumb_) std::cerr << kPlainPastes << std::flush;
    for (FILE* file : {screen_file_, no_errors_}) {
      if (file != nullptr) fclose(file);
    }
    freelocale(locale_);
  }
  Libedit(const Libedit&) = delete;
  Libedit& operator=(const Libedit&) = delete;

  absl::Status Start() {
    const ScopedLocale utf8(locale_);
    // Unlike stderr, it has a buffer, so a line does not flicker.
    screen_file_ = fdopen(dup(STDERR_FILENO), "we");
    no_errors_ = fopen("/dev/null", "we");
    if (screen_file_ != nullptr && no_errors_ != nullptr) {
      editor_ = el_init("decentctl", stdin, screen_file_, no_errors_);
    }
    if (editor_ == nullptr) return absl::InternalError("cannot use this terminal");
    el_set(editor_, EL_CLIENTDATA, this);
    el_set(editor_, EL_EDITOR, "emacs");
    el_wset(
        editor_, EL_PROMPT_ESC, +[](EditLine* editor) { return Of(editor).prompt_.data(); }, L'\1');
    el_wset(
        editor_, EL_GETCFN,
        +[](EditLine* editor, wchar_t* key) { return Of(editor).ReadKey(*key); });
    // Ctrl-C is then a key, and a paste keeps its bytes.
    el_set(editor_, EL_SETTY, "-d", "-isig", "-icrnl", "-inlcr", nullptr);
    el_set(editor_, EL_SETTY, "-x", "+noflsh", nullptr);  // Ctrl-C keeps the keys typed ahead
    DescribeTerminal();
    BindKeys();
    return absl::OkStatus();
  }

  std::optional<TypedText> Read(const std::string& prompt, TypedText draft) override {
    const bool is_bold = Screen::Of(STDERR_FILENO).color;
    plain_prompt_ = prompt + " ";
    prompt_ = Wide(is_bold ? Concat("\1\x1b[1m\1", prompt, "\1\x1b[0m\1 ") : plain_prompt_);
    text_ = std::move(draft);
    has_untouched_draft_ = !text_.shown().empty();
    while (true) {
      if (keyboard_.held_lines() > 0) OfferHeldLine();
      EditOnce();
      if (ending_ == Ending::kEnd) return std::nullopt;
      if (ending_ == Ending::kSuspend) {
        if (!is_dumb_) std::cerr << kPlainPastes << std::flush;
        kill(0, SIGTSTP);
        continue;
      }
      const bool is_blank = IsBlank(text_.shown());
      if (!is_blank && (history_.empty() || history_.back().Whole() != text_.Whole())) {
        history_.push_back(text_);
      }
      if (ending_ == Ending::kEnter && !is_blank) return std::exchange(text_, {});
      if (ending_ == Ending::kCtrlC && is_blank) std::cerr << "To leave, press Ctrl-D.\n";
      text_ = {};
    }
  }

  void HoldTypedKeys() override {
    el_set(editor_, EL_PREP_TERM, 1);
    keyboard_.Hold();
    el_set(editor_, EL_PREP_TERM, 0);
  }

 private:
  enum class Ending : uint8_t { kEnter, kCtrlC, kSuspend, kEnd };

  static Libedit& Of(EditLine* editor) {
    void* self = nullptr;
    el_get(editor, EL_CLIENTDATA, &self);
    return *static_cast<Libedit*>(self);
  }

  void OfferHeldLine() {
    HoldTypedKeys();  // later lines would continue this one
    const bool is_free = text_.shown().empty();
    const std::string notice = Concat(
        "Typed ahead: ", FormatCount(keyboard_.held_lines(), "line"),
        is_free ? ". Enter sends the first one, and Ctrl-C drops it." : ", after this text.");
    std::cerr << Screen::Of(STDERR_FILENO).Indented(notice, 0);
    if (is_free) keyboard_.ReleaseLine();
  }

  // The rest of decentctl assumes these codes too. So the editor needs no database of terminals,
  // which can lack a new one, or be missing.
  void DescribeTerminal() {
    el_set(editor_, EL_TERMINAL, "dumb");
    if (is_dumb_) return;
    constexpr std::pair<const char*, const char*> kAbilities[] = {
        {"up", "\x1b[A"}, {"ce", "\x1b[K"}, {"cl", "\x1b[H\x1b[2J"}, {"am", "yes"}, {"xn", "yes"}};
    for (const auto& [name, code] : kAbilities) el_set(editor_, EL_SETTC, name, code, nullptr);
  }

  template <int (Libedit::*kHandler)()>
  void Bind(const wchar_t* name, std::initializer_list<const wchar_t*> keys) {
    const auto handler = +[](EditLine* editor, wint_t) {
      return static_cast<unsigned char>((Of(editor).*kHandler)());
    };
    el_wset(editor_, EL_ADDFN, name, name, handler);
    BindBuiltIn(name, keys);
  }

  void BindBuiltIn(const wchar_t* name, std::initializer_list<const wchar_t*> keys) {
    for (const wchar_t* key : keys) el_wset(editor_, EL_BIND, key, name, nullptr);
  }

  void BindKeys() {
    Bind<&Libedit::OnDraft>(L"draft", {L"^_"});
    Bind<&Libedit::OnPaste>(L"paste", {L"\\e[200~"});
    Bind<&Libedit::OnNewLine>(L"new-line", {L"\\e\\r", L"\\e\\n"});
    Bind<&Libedit::OnTab>(L"tab", {L"^I"});
    Bind<&Libedit::OnBackspace>(L"backspace", {L"^?", L"^H"});
    Bind<&Libedit::OnDelete>(L"delete", {L"\\e[3~"});
    Bind<&Libedit::OnUp>(L"earlier", {L"\\e[A", L"\\eOA", L"^P"});
    Bind<&Libedit::OnDown>(L"later", {L"\\e[B", L"\\eOB", L"^N"});
    Bind<&Libedit::OnCtrlC>(L"discard", {L"^C"});
    Bind<&Libedit::OnCtrlD>(L"leave", {L"^D"});
    Bind<&Libedit::OnCtrlU>(L"clear", {L"^U"});
    Bind<&Libedit::OnCtrlZ>(L"suspend", {L"^Z"});
    Bind<&Libedit::OnOtherKey>(L"nothing",
                               {L"\\e[201~", L"\\e[2~", L"\\e[5~", L"\\e[6~", L"\\e[Z"});
    BindBuiltIn(L"ed-delete-prev-word", {L"^W"});
    BindBuiltIn(L"ed-move-to-beg", {L"\\e[1~", L"\\e[7~"});
    BindBuiltIn(L"ed-move-to-end", {L"\\e[4~", L"\\e[8~"});
    BindBuiltIn(L"ed-prev-word", {L"\\e[1;5D", L"\\e[1;3D"});
    BindBuiltIn(L"em-next-word", {L"\\e[1;5C", L"\\e[1;3C"});
  }

  // Sets `text_` and `ending_`.
  void EditOnce() {
    const ScopedLocale utf8(locale_);
    // It stays on during an answer, because a person can paste the next message meanwhile.
    if (!is_dumb_) std::cerr << kMarkPastes << std::flush;
    columns_ = Screen::Of(STDERR_FILENO).width;
    el_resize(editor_);
    ending_ = Ending::kEnter;
    recalled_ = history_.size();
    if (!text_.shown().empty()) el_wpush(editor_, kKeyOfDraft);
    el_set(editor_, EL_PREP_TERM, 1);  // before the prompt, so that the terminal echoes no key
    int count = 0;
    const wchar_t* line = el_wgets(editor_, &count);
    if (line == nullptr || count <= 0) {
      ending_ = Ending::kEnd;
      return;
    }
    text_.SetShown(Narrow(line, line + count - 1));  // without the line break of Enter
    fflush(screen_file_);
  }

  // As EL_GETCFN expects it.
  int ReadKey(wchar_t& key) {
    fflush(screen_file_);
    const std::optional<char32_t> code = keyboard_.ReadCharacter();
    if (!code) return 0;
    if (Line().buffer == Line().lastchar) text_.SetShown("");
    FollowWidth();
    key = static_cast<wchar_t>(*code);
    if (std::exchange(has_untouched_draft_, false) && key == '/') {  // it begins a command
      el_wpush(editor_, L"/");
      key = kKeyOfClear;
    }
    return 1;
  }

  // The terminal has wrapped the text anew.
  void FollowWidth() {
    const size_t columns = Screen::Of(STDERR_FILENO).width;
    if (std::exchange(columns_, columns) == columns || columns == 0 || is_dumb_) return;
    const size_t above = RowsOnScreen(plain_prompt_ + BeforeCursor(), columns) - 1;
    std::cerr << (above > 0 ? Concat("\x1b[", above, "A") : "") << "\r \x1b[J\r" << std::flush;
    el_resize(editor_);
    el_set(editor_, EL_REFRESH);
  }

  const LineInfoW& Line() const { return *el_wline(editor_); }
  std::string BeforeCursor() const { return Narrow(Line().buffer, Line().cursor); }
  void NoteLine() { text_.SetShown(Narrow(Line().buffer, Line().lastchar)); }

  int Insert(std::string_view text) {
    if (!text.empty()) el_winsertstr(editor_, Wide(text).c_str());
    return CC_REFRESH;
  }

  int Show(TypedText text) {
    el_cursor(editor_, static_cast<int>(Line().lastchar - Line().cursor));
    el_wdeletestr(editor_, static_cast<int>(Line().cursor - Line().buffer));
    text_ = std::move(text);
    return Insert(text_.shown());
  }

  // Enter moves the cursor below the text.
  int End(Ending ending) {
    ending_ = ending;
    el_wpush(editor_, L"\n");
    return CC_NORM;
  }

  int OnDraft() { return Line().buffer == Line().lastchar ? Insert(text_.shown()) : CC_NORM; }
  int OnNewLine() { return Insert("\n"); }
  int OnCtrlC() { return End(Ending::kCtrlC); }
  int OnCtrlZ() { return End(Ending::kSuspend); }
  int OnCtrlD() { return Line().buffer == Line().lastchar ? End(Ending::kEnd) : OnDelete(); }
  int OnOtherKey() { return CC_NORM; }  // NOLINT(readability-convert-member-functions-to-static)

  int OnCtrlU() {
    recalled_ = history_.size();
    return Show({});
  }

  int OnPaste() {
    NoteLine();
    return Insert(text_.Paste(keyboard_.ReadPaste(), Line().cursor == Line().buffer,
                              Screen::Of(STDERR_FILENO)));
  }

  // A placeholder has only ASCII, and goes as a whole.
  int OnBackspace() {
    el_wdeletestr(editor_,
                  static_cast<int>(std::max<size_t>(text_.PlaceholderAtEndOf(BeforeCursor()), 1)));
    return CC_REFRESH;
  }

  int OnDelete() {
    if (Line().cursor == Line().lastchar) return CC_NORM;
    el_cursor(editor_, 1);
    el_wdeletestr(editor_, 1);
    return CC_REFRESH;
  }

  // Moves to the same column of the line above (-1) or below (1). False if the text has none.
  bool MoveByLine(int direction) {
    const std::wstring_view text(Line().buffer, Line().lastchar);
    const auto cursor = static_cast<size_t>(Line().cursor - Line().buffer);
    const auto start_of = [&](size_t at) { return text.substr(0, at).rfind('\n') + 1; };
    const auto end_of = [&](size_t at) { return std::min(text.find('\n', at), text.size()); };
    if (direction < 0 ? start_of(cursor) == 0 : end_of(cursor) == text.size()) return false;
    const size_t start = direction < 0 ? start_of(start_of(cursor) - 1) : end_of(cursor) + 1;
    const size_t target = std::min(start + cursor - start_of(cursor), end_of(start));
    el_cursor(editor_, static_cast<int>(target) - static_cast<int>(cursor));
    return true;
  }

  int OnUp() {
    if (MoveByLine(-1)) return CC_CURSOR;
    if (recalled_ == 0) return CC_NORM;
    NoteLine();
    if (recalled_ == history_.size()) unsent_ = text_;
    return Show(history_[--recalled_]);
  }

  int OnDown() {
    if (MoveByLine(1)) return CC_CURSOR;
    if (recalled_ == history_.size()) return CC_NORM;
    return Show(++recalled_ == history_.size() ? unsent_ : history_[recalled_]);
  }

  int OnTab() {
    NoteLine();
    if (!text_.IsCommand()) return Insert("\t");
    if (Line().cursor != Line().lastchar) return CC_NORM;
    const auto [bytes, candidates] = completer_(text_.shown());
    if (candidates.empty()) return CC_NORM;
    const std::string word = text_.shown().substr(text_.shown().size() - bytes);
    const std::string common = CommonBeginning(candidates);
    if (candidates.size() == 1 || common.size() > word.size()) {
      el_wdeletestr(editor_, static_cast<int>(Wide(word).size()));
      return Insert(common);
    }
    std::string list;
    for (size_t i = 0; i < std::min(candidates.size(), kMaxListedCandidates); ++i) {
      Append(list, Trim(candidates[i]), "  ");
    }
    if (candidates.size() > kMaxListedCandidates)
      Append(list, "and ", candidates.size() - kMaxListedCandidates, " more");
    std::cerr << "\n" << Screen::Of(STDERR_FILENO).Indented(list) << std::flush;
    el_set(editor_, EL_REFRESH);
    return CC_NORM;
  }

  const Completer completer_;
  const bool is_dumb_ = IsDumbTerminal();
  const locale_t locale_ = NewUtf8Locale();  // NOLINT(misc-misplaced-const)
  FILE *screen_file_ = nullptr, *no_errors_ = nullptr;
  EditLine* editor_ = nullptr;
  Keyboard keyboard_;
  std::wstring prompt_;
  std::string plain_prompt_;
  size_t columns_ = 0;  // for which the editor has drawn the text
  TypedText text_;      // its shown text is only up to date after NoteLine
  bool has_untouched_draft_ = false;
  Ending ending_ = Ending::kEnter;
  std::vector<TypedText> history_;
  size_t recalled_ = 0;  // the entry that the editor shows, or the size of the history
  TypedText unsent_;     // the text before the first entry was recalled
};

}  // namespace

absl::StatusOr<std::unique_ptr<LineEditor>> LineEditor::Open(Completer completer) {
  auto editor = std::make_unique<Libedit>(std::move(completer));
  if (absl::Status started = editor->Start(); !started.ok()) return started;
  return editor;
}

}  // namespace decentd::chat
