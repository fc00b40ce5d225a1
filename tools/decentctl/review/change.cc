#include "tools/decentctl/review/change.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/encoded_pictures.h"
#include "re2/re2.h"
#include "tools/decentctl/secrets/key_forms.h"
#include "tools/decentctl/secrets/literal_keys.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd::review {
namespace {

// The names are those of package managers and of github-linguist's lib/linguist/generated.rb.
bool IsGenerated(const DiffFile& file) {
  static const RE2 name(
      R"((\.lock|\.lockfile|[-.]lock\.(json|ya?ml|hcl)|shrinkwrap\.json|\bgo(\.work)?\.sum|)"
      R"(\.resolved|\.min\.([cm]?js|css)|\.([cm]?[jt]sx?|css|wasm)\.map)"
      R"(|\.pb\.(go|cc|h)|_pb2(_grpc)?\.pyi?)$)");
  static const RE2 mark(
      R"(^\s*([^\w\s].*)?(@generated\b|(?i:generated).*DO NOT EDIT))");  // a comment
  // A mark that the change adds does not count, or a comment could hide any file from the review.
  return RE2::PartialMatch(file.path, name) ||
         std::ranges::any_of(file.lines, [](const DiffLine& line) {
           return line.mark == ' ' && line.old_number <= 5 && RE2::PartialMatch(line.text, mark);
         });
}

// git takes a file for text if its first 8,000 bytes have no zero. These formats begin with long
// texts. Their content alone is insufficient, because a script can imitate it.
bool IsBinaryAfterText(const DiffFile& file) {
  static const RE2 name(
      R"((?i)\.(pdf|ait?|e?ps|pfb|p[bgnp]m|hdr|fits|ply|pcd|vt[kpu]|nrrd|warc)$)");
  const auto shows_format = [](const DiffLine& line) {
    return line.text.starts_with("%PDF-") || line.text.starts_with("%!PS-Adobe") ||
           line.text.find('\0') != line.text.npos;
  };
  return !file.document && RE2::PartialMatch(file.path, name) &&
         std::ranges::any_of(file.lines, shows_format);
}

bool HasNameOfCode(const std::string& path) {
  static const RE2 code(
      R"((?i)(\.([ch](pp|xx)?|cc|hh|cs|fs|vb|go|rs|zig|java|kts?|scala|groovy|clj[sc]?|swift|mm?|dart)"
      R"(|[cm]?[jt]sx?|vue|svelte|astro|html?|s?css|less|pyi?|e?rb|php|p[lm]|lua|r|jl|exs?|[eh]rl)"
      R"(|hs|mli?|proto|graphql|tf|mdx?|rst|cmake|bazel)|/((docker|container)file[^/]*|makefile)"
      R"(|cmakelists\.txt))$)");
  return RE2::PartialMatch(path, code);
}

// Code handles secrets, whatever its folder is called. Its keys are masked.
bool HoldsSecrets(const std::string& path) {
  static const RE2 workflow(R"(^\.(github|gitea|forgejo)/(workflows|actions)/.*\.ya?ml$)");
  // Projects keep their images' files in this folder. Docker keeps its logins there as JSON.
  const bool of_images = ContainsAny("/" + path, {"/.docker/"}) && !ContainsAny(path, {".json"});
  if (RE2::PartialMatch(path, workflow)) return false;
  if (HasNameOfCode(path)) return IsSecretFile(path.substr(path.rfind('/') + 1));
  return IsSecretFile(of_images ? absl::StrReplaceAll(path, {{".docker/", ""}}) : path);
}

// Whether the file has only lines of this form, after the change or before its deletion.
bool ConsistsOf(const DiffFile& file, const RE2& form) {
  constexpr size_t kMaxLines = 12;
  std::string text;
  for (const DiffLine& line : file.lines) {
    if (line.number > kMaxLines) return false;
    if (line.mark != '@' && (line.mark != '-' || file.deleted)) Append(text, line.text, "\n");
  }
  return RE2::FullMatch(text, form);
}

// Other members need not learn the user's folders.
std::string NameOfDocument(const std::string& path) {
  std::error_code error;
  const std::filesystem::path given(path);
  const std::string inside = given.lexically_proximate(std::filesystem::current_path(error));
  if (given.is_relative()) return given.lexically_normal();
  return inside.starts_with("..") ? given.filename().string() : inside;
}

// The added lines with their context, because a name or the first line of a private key can be
// unchanged.
class NewSide {
 public:
  explicit NewSide(const DiffFile& file) : file_(file) {
    if (std::ranges::count(file.lines, '+', &DiffLine::mark) == 0) return;
    for (const DiffLine& line : file.lines) {
      if (line.mark == '+' || line.mark == ' ') Append(text_, line.text, "\n");
      ends_.push_back(text_.size());
    }
  }

  const std::string& text() const { return text_; }

  // The keys in added lines, by the indexes of these. REQUIRES: all keys lie in text().
  std::multimap<size_t, std::string_view> Added(const key_forms::Keys& keys) const {
    std::multimap<size_t, std::string_view> added;
    for (const std::string_view key : keys) {
      const auto at = static_cast<size_t>(key.data() - text_.data());
      const auto index = static_cast<size_t>(std::ranges::upper_bound(ends_, at) - ends_.begin());
      if (file_.lines[index].mark == '+') added.emplace(index, key);
    }
    return added;
  }

 private:
  const DiffFile& file_;
  std::string text_;
  std::vector<size_t> ends_;  // of each line in text_
};

// The line with BEGIN above the data at `index`, or else `index`.
size_t BeginningOfPrivateKey(const DiffFile& file, size_t index) {
  constexpr size_t kMaxHeaderLines = 5;
  for (size_t above = 0; above <= std::min(index, kMaxHeaderLines); ++above) {
    if (ContainsAny(file.lines[index - above].text, {"BEGIN "})) return index - above;
  }
  return index;
}

}  // namespace

void Change::Skip(const std::string& path, const std::string& reason) {
  const std::string name = OneLine(path, path.size());
  if (std::erase_if(files, [&](const DiffFile& file) { return file.path == name; }) > 0) {
    skipped.push_back({name, reason});
  }
}

std::string WhyLeftOut(const DiffFile& file) {
  if (HoldsSecrets(file.path) || HoldsSecrets(file.old_path)) {
    // Its folder or former name cannot tell a key from code: secrets/x.yaml can be either.
    const size_t name_at = file.path.rfind('/') + 1;
    // A known name can have two parts, such as .bundle/config.
    const bool by_name = IsSecretFile(file.path.substr(name_at)) ||
                         (HoldsSecrets(file.path) && !IsSecretFile(file.path.substr(0, name_at)));
    return by_name || file.deleted ? "secret" : "maybe_secret";
  }
  if (file.binary || IsBinaryAfterText(file)) return "binary";
  static const RE2 submodule("Subproject commit [0-9a-f]+(-dirty)?\n");
  static const RE2 pointer(R"(version https://git-lfs\S+\noid sha256:[0-9a-f]+\nsize \d+\n)");
  if (ConsistsOf(file, submodule)) {
    return file.lines.back().text.ends_with("-dirty") ? "not_read" : "submodule";
  }
  if (ConsistsOf(file, pointer)) return "lfs";
  if (file.document) return "";
  if (IsGenerated(file)) return "generated";
  size_t changed_bytes = 0;
  for (const DiffLine& line : file.lines)
    changed_bytes += IsChange(line) ? line.text.size() + 1 : 0;
  return IsLargeData(file.path, changed_bytes) ? "data" : "";
}

bool IsSourceCode(const std::string& path) {
  static const RE2 script(R"((?i)\.((ba|k|z)?sh|ps1|bat|sql|feature)$)");
  return HasNameOfCode("/" + path) || RE2::PartialMatch(path, script);
}

bool IsSettingsAsCode(const std::string& path) {
  static const RE2 name(
      R"((?i)((^|/)((local_)?settings(/\w+)?\.py|(docker|container)file[^/]*)|\.tf)$)");
  return RE2::PartialMatch(path, name);
}

bool IsLargeData(const std::string& path, size_t changed_bytes) {
  static const RE2 data(
      R"((?i)\.([ct]sv|psv|dat|txt|log|(geo|nd|topo)?json|jsonl|har|xml|gpx|kml|svg|snap|golden)$)");
  // These run commands or choose dependencies, so padding must not hide them.
  static const RE2 of_build(
      R"((?i)(^|/)((package|composer|deno|tasks)\.json|(pom|build)\.xml|cmakelists\.txt)"
      R"(|[^/]*(requirements|constraints)[^/]*\.txt)$)");
  return changed_bytes > kMaxDataBytes && RE2::PartialMatch(path, data) &&
         !RE2::PartialMatch(path, of_build);
}

bool IsExcerpt(const DiffFile& file) {
  return std::ranges::any_of(
      file.lines, [](const DiffLine& line) { return line.mark == '@' && line.number > 1; });
}

key_forms::TextOrigin OriginOf(const DiffFile& file) {
  return {file.path, IsExcerpt(file), HoldsSecrets(file.path)};
}

std::set<std::string> AddedKeys(const DiffFile& file) {
  const NewSide side(file);
  std::set<std::string> keys;
  for (const auto& [index, key] : side.Added(key_forms::LiteralKeys(side.text(), OriginOf(file))))
    keys.emplace(key);
  // AWS marks the keys of its manuals, which templates such as .env.example copy.
  std::erase_if(keys, [](const std::string& key) { return ContainsAny(key, {"EXAMPLE"}); });
  return keys;
}

std::set<std::string> AddedCertainKeys(const DiffFile& file) {
  std::set<std::string> keys;
  for (KeyPlace& place : PlacesOfCertainKeys(file)) keys.merge(place.keys);
  return keys;
}

std::vector<KeyPlace> PlacesOfCertainKeys(const DiffFile& file) {
  const NewSide side(file);
  std::vector<KeyPlace> places;
  bool in_private_key = false;
  for (const auto& [index, key] : side.Added(key_forms::CertainKeys(side.text()))) {
    const bool is_private = key_forms::IssuedTokens(key).empty();
    const size_t first = is_private ? BeginningOfPrivateKey(file, index) : index;
    const bool continues = is_private && in_private_key && index <= places.back().last + 1 &&
                           !ContainsAny(file.lines[index].text, {"BEGIN "});
    if (!continues) places.push_back({first});
    places.back().last = index;
    places.back().keys.emplace(key);
    in_private_key = is_private;
  }
  return places;
}

void FollowMovedSecrets(std::vector<ChangedFile>& files) {
  for (const DiffFile& secret : files) {
    if (!secret.deleted || WhyLeftOut(secret) != "secret") continue;
    std::set<std::string_view> lines;
    for (const DiffLine& line : secret.lines) {
      if (line.mark == '-' && !IsBlank(line.text)) lines.insert(line.text);
    }
    for (DiffFile& file : files) {
      std::set<std::string_view> moved;
      for (const DiffLine& line : file.lines) {
        if (line.mark == '+' && lines.contains(line.text)) moved.insert(line.text);
      }
      if (!moved.empty() && 2 * moved.size() >= lines.size()) file.old_path = secret.path;
    }
  }
}

absl::StatusOr<std::vector<ChangedFile>> ReadChangedFiles(std::string_view diff) {
  Diff read = ParseDiff(diff);
  if (read.damaged_line > 0) {
    return InvalidArgument("cannot read the diff at its line ", read.damaged_line,
                           ": it is cut, edited, or the combined diff of a merge");
  }
  static const RE2 omitted(R"(Only in .+: .+|\* Unmerged path .+|File .+ while file .+|)"
                           R"(Submodule .+ (contains modified content|[0-9a-f]+\.\..+))");
  for (const DiffFile& file : read.files) {
    for (const DiffLine& line : file.lines) {
      if (!file.header.empty() || !RE2::FullMatch(line.text, omitted)) continue;
      return InvalidArgument("the diff lacks the text of a file (", line.text,
                             "); use 'diff -ruN' or --submodule=short, or resolve the conflict");
    }
  }
  std::vector<ChangedFile> files;
  for (DiffFile& file : read.files) {
    if (file.header.empty()) continue;
    // The same change has the same header before and after `git add`, so its review is reused.
    std::erase_if(file.header, [](const std::string& line) { return line.starts_with("index "); });
    if (file.header.size() > 1 && file.header[1].starts_with("new file mode ")) {
      const std::string mode = file.header[1];
      file.header = AddedFile(file.path, "", /*document=*/false).header;
      file.header[1] = mode;
    }
    files.push_back({std::move(file)});
  }
  FollowMovedSecrets(files);
  if (!files.empty() || diff.empty()) return files;
  return InvalidArgument(
      "the input is no unified diff; use 'git diff --no-color', or --file for a document");
}

absl::StatusOr<Change> ReadDocuments(const Reporter& reporter,
                                     const std::vector<std::string>& paths,
                                     const EncodingOption& encoding) {
  Change change{Join(paths, ", ")};
  std::set<std::string> names;
  for (const std::string& path : paths) {
    const std::string name =
        names.insert(NameOfDocument(path)).second ? NameOfDocument(path) : path;
    std::error_code error;
    for (const std::string& one : {path, std::filesystem::canonical(path, error).string()}) {
      if (HoldsSecrets(one)) return InvalidArgument(one, " has the name of a file with secrets");
    }
    absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxDocumentBytes);
    if (!bytes.ok()) return bytes.status();
    const EncodingOption own = paths.size() == 1 ? encoding : EncodingAmongTexts(*bytes, encoding);
    absl::StatusOr<Document> file = ReadDocument(*std::move(bytes), path, {}, own.value_or(""));
    if (!file.ok()) return ErrorOfUserText(path, file.status(), encoding);
    LeaveOutEncodedPictures(*file, LineNumbers::kKeep);
    if (file->is_picture() || IsBlank(file->content)) return InvalidArgument(path, " has no text");
    for (const DocumentWarning& one : file->warnings) reporter.Warn(Concat(path, " ", one.message));
    const auto is_loss = [](const DocumentWarning& one) {
      return !ContainsAny(one.code, {"hidden_content", "merged_cells"});
    };
    if (std::ranges::any_of(file->warnings, is_loss))
      change.skipped.push_back({name, "partly_read"});
    change.files.push_back({AddedFile(name, file->content, /*document=*/true)});
  }
  return change;
}

}  // namespace decentd::review
