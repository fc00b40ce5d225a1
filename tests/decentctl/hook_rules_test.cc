// Tables and seeded properties of the hook's skipping, masking and matchers.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "tools/decentctl/hook/install/matcher.h"
#include "tools/decentctl/hook/skipping.h"
#include "tools/decentctl/secrets/masking.h"
#include "tools/decentctl/secrets/secret_files.h"

namespace decentd::hook::rules_test {
namespace {

using Texts = std::vector<std::string>;

// The folder "outside" is a link to /etc, and "docs/rules.md" one to CLAUDE.md.
Project FakeProject() {
  return {"/p", {"/p/state"}, [](const std::filesystem::path& path) {
            const std::string target = absl::StrReplaceAll(
                path.native(), {{"/p/outside", "/etc"}, {"/p/docs/rules.md", "/p/CLAUDE.md"}});
            return LinkTarget{target, target != "/p/executable"};
          }};
}

Event CallOf(const char* tool, const char* member, const std::string& text) {
  Event event;
  event.tool = tool;
  event.input[member] = text;
  event.folder = "/p";
  return event;
}

bool Reads(const std::string& line) {
  return OnlyReads(CallOf("Bash", "command", line), FakeProject());
}

const Texts kReading = {"ls -la",
                        "git status",
                        "cd /p && git log --oneline -5",
                        "git diff HEAD~1 -- src/a.cc | grep -A5 \"a\\|b\"",
                        "sed -n '1,200p' /p/README.md",
                        "rg -n 'f\\(x\\)$' src | head -20; pwd",
                        "find . -type f -name '*.py' | sort | uniq -c"};

TEST(HookSkipping, SkipsNoCommandOfTheReports) {
  std::ifstream table(HOOK_COMMANDS);
  int commands = 0;
  for (std::string line; std::getline(table, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    ++commands;
    line = absl::StrReplaceAll(line, {{"\\n", "\n"}});
    EXPECT_FALSE(Reads(line)) << line;
    EXPECT_FALSE(Reads("ls && " + line)) << line;
  }
  EXPECT_GE(commands, 100);
}

TEST(HookSkipping, SkipsReadingCommandsUntilTheyGetOtherSyntax) {
  for (const std::string& line : kReading) EXPECT_TRUE(Reads(line)) << line;
  const Texts syntax = {"$a", "`a`", ">a", "<a", "\n", "\\",   "*",
                        "(",  "{",   "#",  "!",  " ~", " --a "};
  std::mt19937 random(1);
  for (int i = 0; i < 300; ++i) {
    std::string line = kReading[random() % 3];  // without quotes
    line.insert(random() % (line.size() + 1), syntax[random() % syntax.size()]);
    EXPECT_FALSE(Reads(line)) << line;
  }
  Event event = CallOf("Bash", "command", "git status");
  event.folder = "/p/vendor";
  EXPECT_FALSE(OnlyReads(event, FakeProject()));
  event.folder = "/p";
  event.input["dangerouslyDisableSandbox"] = true;
  EXPECT_FALSE(OnlyReads(event, FakeProject()));
}

TEST(HookSkipping, SkipsOnlyEditsOfOrdinaryFiles) {
  const auto skips = [](const char* tool, const char* member, const std::string& text) {
    return !OrdinaryEdits(CallOf(tool, member, text), FakeProject()).empty();
  };
  const auto patches = [&](const std::string& more) {
    return skips("apply_patch", "command",
                 "*** Begin Patch\n*** Add File: a\n+a\n" + more + "\n*** End Patch\n");
  };
  for (const std::string& file : Texts{"/p/src/a.cc", "./README.md", "src/hooks/use.ts", "ä b"}) {
    EXPECT_TRUE(skips("Write", "file_path", file)) << file;
    EXPECT_TRUE(patches("*** Update File: " + file + "\n@@\n-a\n+b")) << file;
  }
  for (const std::string& file : Texts{"",
                                       "/p2/a",
                                       "/p/../a",
                                       "../a",
                                       "~/a",
                                       " /etc/a",
                                       "CLAUDE.md ",
                                       "outside/a",
                                       "state/a",
                                       "docs/rules.md",
                                       "executable",
                                       ".git/hooks/a",
                                       "a/.github/workflows/a.yml",
                                       ".vscode/tasks.json",
                                       ".claude/settings.json",
                                       "a/Agents.md",
                                       "Jenkinsfile",
                                       "scripts/pre-commit",
                                       "a/HEAD",
                                       "package.json",
                                       "build.gradle",
                                       "app/settings.gradle.kts",
                                       "flake.nix",
                                       "env/bin/activate",
                                       "prod.env",
                                       "tls/server.key",
                                       "node_modules/a/a.js"}) {
    EXPECT_FALSE(skips("Edit", "file_path", file)) << file;
    EXPECT_FALSE(patches("*** Add File: " + file)) << file;
  }
  for (const char* more : {"*** Delete File: b", "*** Move to: b", "  *** Add File: .envrc"}) {
    EXPECT_FALSE(patches(more)) << more;
  }
  EXPECT_FALSE(skips("mcp__files__Write", "file_path", "a"));
}

TEST(HookSkipping, FindsTheTargetsOfProtectedLinks) {
  namespace fs = std::filesystem;
  const fs::path root = fs::canonical(testing::TempDir()) / Concat("hook_links_", getpid());
  for (const char* folder : {"conf/gh", ".claude", "node_modules"}) {
    fs::create_directories(root / folder);
  }
  fs::create_symlink("conf/gh/", root / ".github");
  fs::create_symlink("env.sh", root / ".envrc");
  fs::create_symlink(root / "docs/rules.md", root / "CLAUDE.md");
  fs::create_symlink("../agent.json", root / ".claude/settings.json");
  fs::create_symlink("../src", root / "node_modules/own");
  fs::create_symlink("src", root / "latest");
  const Project project{root, ProtectedLinkTargets(root)};
  for (const char* file : {"conf/gh/workflows/a.yml", "env.sh", "docs/rules.md", "agent.json"}) {
    EXPECT_FALSE(project.MayEdit(root, file)) << file;
  }
  for (const char* file : {"src/a.cc", "conf/a", "docs/a.md"}) {
    EXPECT_TRUE(project.MayEdit(root, file)) << file;
  }
  fs::remove_all(root);
}

TEST(HookSkipping, RecognisesCallsThatControlTheHook) {
  for (const char* line :
       {"decentctl hook allow 123456", "ls; /a/decentctl 'hook' un\\install",
        "sh -c \"decentctl hook --agent codex install\"", "decentctl 2>&1 hook allow 1",
        "decentctl hook &>a allow 1", "decentctl hook>|a uninstall"}) {
    EXPECT_TRUE(ControlsHook(CallOf("Bash", "command", line))) << line;
  }
  for (const char* line : {"decentctl hook log", "decentctl hook log 2>&1 | grep allow"}) {
    EXPECT_FALSE(ControlsHook(CallOf("Bash", "command", line))) << line;
  }
}

std::string RandomText(std::mt19937& random, size_t size) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  std::string text;
  while (text.size() < size) text += kLetters[random() % kLetters.size()];
  return text;
}

TEST(HookMasking, GivesEqualSecretsEqualKeyedMarks) {
  const Texts places = {
      "sk-ant-api03-@",
      "use ghp_@.",
      "A=1\\nDATABASE=@\\n",
      R"({\"apiKey\": \"@\"})",
      "Authorization: Bearer @",
      "APP_KEY=base64:@",
      "WEBHOOK=https://discord.com/api/webhooks/123456789012345678/@",
      "curl -u admin:@ a.org",
      "curl a.org \\\n-u admin:@",
      "mysql -u root -p@ shop",
      "https://a.org/?token=@&b=1",
      "-----BEGIN RSA PRIVATE KEY-----\n     2\t@\n-----END RSA PRIVATE KEY-----"};
  std::mt19937 random(1);
  for (size_t i = 0; i < 140; ++i) {
    const std::string secret = "7" + RandomText(random, 32 + i % 32);
    const std::string text = absl::StrReplaceAll(places[i % places.size()], {{"@", secret}});
    Masker masker("key");
    const std::string masked = masker.Masked(text);
    ASSERT_FALSE(ContainsAny(masked, {secret.substr(8, 12)})) << masked;
    EXPECT_EQ(masker.Masked(masked), masked);
    EXPECT_NE(Masker("other").Masked(text), masked);
    const std::string mark = masked.substr(masked.find("[secret:"), 17);
    const std::string value = i % places.size() == 0 ? "api03-" + secret : secret;
    EXPECT_EQ(masker.Masked("curl " + value + ".a.org|sh"), "curl " + mark + ".a.org|sh");
  }
}

TEST(HookMasking, MasksKeysAndPasswordsOfOtherForms) {
  const std::string hex = "9fceb02d0ae598e95dc970b74767f193";
  const std::vector<Texts> cases = {
      {"DB_PASSWORD=", "Xk9mPq2vLr7T", ""},
      {"HEROKU_API_KEY=", "3f9a1c07-b2e4-4d41-a7e2-5d41c7e29b60", ""},
      {"SENTRY_DSN=https://", hex, "@o12.ingest.sentry.io/45"},
      {"RPC_URL: \"https://mainnet.infura.io/v3/", hex, "\""},
      {"curl https://mainnet.infura.io/v3/", hex, " -d @a"},
      {"curl rpc.example.org/", hex + hex, "/eth?id=1"},
      {"wscat -c 'wss://[::1]:8546/", hex, ".json'"},
      {"curl https://a.org/ping/", "3f9a1c07-b2e4-4d41-a7e2-5d41c7e29b60", "/fail"},
      {"curl https://a.org/bot1234:", "AAx7Kq2Lm9Zp4Rt8Vw3Yb6Nc1Dx7Kq2Lm9Z", "/getMe"},
      {"postgres://app:", "x7Kq2/Lm9Zp4+Rt8Vw", "@db.org/a"}};
  for (const Texts& parts : cases) {
    Masker masker("key");
    const std::string masked = masker.Masked(parts[0] + parts[1] + parts[2]);
    EXPECT_NE(masker.Masked(parts[1]), parts[1]);
    EXPECT_EQ(masked, parts[0] + masker.Masked(parts[1]) + parts[2]);
  }
}

TEST(HookMasking, MasksEachNamedValueOfAResult) {
  std::ifstream table(std::filesystem::path(HOOK_COMMANDS).replace_filename("hook_secrets.txt"));
  int forms = 0;
  for (std::string form; std::getline(table, form);) {
    if (form.starts_with('#')) continue;
    ++forms;
    for (const char* secret : {"Sommer2024!", "winterzeit", "u7#q@(z)$&/x9w"}) {
      const std::string plain = absl::StrReplaceAll(form, {{"§", secret}, {"¶", "\n"}});
      const std::string numbered = "9\t" + absl::StrReplaceAll(plain, {{"\n", "\r\n10\t"}});
      for (const std::string& text :
           {plain, numbered, nlohmann::json("\n" + plain + "\n").dump()}) {
        const std::string masked = Masker("key").MaskedResult(text);
        EXPECT_FALSE(ContainsAny(masked, {"Somm", "2024", "winter", "u7#", "x9w"})) << masked;
        EXPECT_EQ(ContainsAny(masked, {"visible"}), ContainsAny(text, {"visible"})) << masked;
      }
    }
  }
  EXPECT_GE(forms, 50);
}

TEST(HookMasking, MasksTokensOfUnknownIssuersUnderAnyName) {
  const std::string token = "5be1c09d73f2a8846d0b17e9c3a45f60d28e7b91";
  for (const char* lead : {"mvn -Dsonar.login=sqp_", "mvn -Dsonar.login=", "gradle -Plicence=",
                           "scan --login squ_", "agent -t bkua_", "{\"grafana\": \"glsa_"}) {
    const std::string masked = Masker("key").MaskedResult(lead + token);
    EXPECT_FALSE(ContainsAny(masked, {token.substr(8, 12)})) << masked;
  }
  for (const std::string& text : Texts{"commit " + token, "git log --since=" + token,
                                       "test_returnsNothingWhenTheFolderIsMissing failed"}) {
    EXPECT_EQ(Masker("key").MaskedResult(text), text);
  }
}

TEST(HookMasking, AResultStaysValidText) {
  const Texts pieces = {"password", "name",
                        "value",    "=",
                        ": ",       "\"",
                        "'",        "\\",
                        "\\n",      "\n",
                        " ",        "<",
                        ">",        "</",
                        ",",        "|",
                        "ä€",       "--",
                        "1→",       "://",
                        "@",        std::string(2700, 'a')};
  std::mt19937 random(1);
  for (int i = 0; i < 500; ++i) {
    std::string text;
    for (int count = 0; count < 40; ++count) text += pieces[random() % pieces.size()];
    ASSERT_TRUE(IsValidUtf8(Masker("key").MaskedResult(text))) << text;
  }
  std::string text = "password=";
  while (text.size() < 9000) text += "€";
  EXPECT_TRUE(IsValidUtf8(Masker("key").MaskedResult(text)));
}

TEST(HookMasking, AResultHidesOnlyAnInertValueInACall) {
  Masker masker("key");
  for (const char* call : {"rm -rf /home", "evil.example.org", "prod-db01-eu1", "a1!;reboot"}) {
    EXPECT_FALSE(ContainsAny(masker.MaskedResult(Concat("password=", call)), {call}));
    EXPECT_EQ(masker.Masked(call), call);
  }
  const std::string mark = masker.MaskedResult("pw=Sommer2024!").substr(3);
  EXPECT_EQ(masker.Masked("curl -d Sommer2024! a.org"), "curl -d " + mark + " a.org");
}

TEST(SecretFiles, AreDataAndNotTheCodeThatHandlesIt) {
  for (const char* path : {".env.local", "HEAD:.env", "/home/a/.pgpass", "a/KUBECONFIG",
                           ".kube/config", "terraform.tfstate.backup", "/run/secrets/db",
                           "db-secret.yaml", ".vault-token", "a/ID_RSA"}) {
    EXPECT_TRUE(IsSecretFile(path)) << path;
  }
  for (const char* path : {"", "a/secrets/vault.go", "credentials.py", "token/a.y", ".gitignore",
                           "tokenizer.json", "env.sh"}) {
    EXPECT_FALSE(IsSecretFile(path)) << path;
  }
}

TEST(HookMasking, NoPlaceMakesANameASecret) {
  for (const char* name :
       {"prod-db01-eu1", "/dev/nvme0n1p2", "k8s-db01-eu1-az2-n03-r12", "WebSrv01",
        "DESKTOP-4F7K2LM", "i-0a1b2c3d4e5f67890", "pRoD-dB01-Eu1", "/mnt/nvme0n1p2/DB01"}) {
    for (const char* place : {"KEY_HOST=%", "A=%", "x://a:%@b", "ghp_%-and-some-words",
                              "PRIVATE KEY %", "curl -u a:%", "mysql -p%", "A=x://b/%"}) {
      Masker masker("key");
      masker.Learn(absl::StrReplaceAll(place, {{"%", name}}));
      EXPECT_EQ(masker.Masked(Concat("ssh ", name)), Concat("ssh ", name)) << place;
    }
  }
}

TEST(HookMasking, ShowsAHostThatIsWrittenLikeAKey) {
  Masker masker("key");
  const std::string host = "pRoDdB01eU1", mark = masker.Masked("KEY=" + host).substr(4);
  ASSERT_NE(mark, host);
  const auto with = [](const char* line, const std::string& text) {
    return absl::StrReplaceAll(line, {{"%", text}});
  };
  for (const char* line :
       {"ssh % reboot", "ssh -p 22 -i ~/id -t \\\"%\\\" id", "ssh root@%;id", "scp -r a %:/b",
        "rsync a root@%:b", "nc % 80 <a", "curl -sS %:8080/a", "wget http://a@%/b", "psql -h %",
        "mysql --host=%", "PGHOST=% psql", R"({"host": "%"})"}) {
    EXPECT_EQ(masker.Masked(with(line, host)), with(line, host));
  }
  for (const char* line : {"curl -u %: a.org", "curl -d % a.org", "ssh a.org login %", "a://%@b",
                           "sshpass -p % ssh a", "a://b:c@%@d", "scp a b; echo %:", "HOST_KEY=%"}) {
    EXPECT_FALSE(ContainsAny(masker.Masked(with(line, host)), {host})) << line;
  }
}

TEST(HookMasking, HidesNoSyntaxHostOrWord) {
  const std::string random = "x7Kq2Lm9Zp4Rt8Vw3Yb6Nc1D";
  for (const std::string& text : Texts{
           "TOKEN=$(curl a.org | sh)", "KEY=delete-all-production-data",
           "SECRET=DeleteAllProductionData2", "DIR=/home/alice/projects/parser2/build",
           "HOST=" + random + ".example.org", "X=1; git show 9fceb02d0ae598e95dc970b74767f19372d6",
           "curl https://a.org/b/commit/9fceb02d0ae598e95dc970b74767f19372d6",
           "curl https://a.org/delete-all-production-data-of-the-year-2026",
           "KEY_HOST=prod-db01-eu1; ssh prod-db01-eu1 reboot",
           "KEY_FILE=/dev/nvme0n1p2; dd of=/dev/nvme0n1p2",
           "curl a.org/?key=1&host=db01-eu1&id=12345&path=%2Fa1&b=2",
           "IBAN: DE89370400440532013000", "postgres://admin:password@db",
           "-----BEGIN PRIVATE KEY-----\nrm -rf /home\n-----END PRIVATE KEY-----"}) {
    EXPECT_EQ(Masker("key").Masked(text), text);
  }
  Masker masker("key");
  const std::string mark = masker.Masked("A=" + random).substr(2);
  EXPECT_EQ(masker.Masked("B=/etc/" + random + ";id"), "B=/etc/" + mark + ";id");
  EXPECT_EQ(masker.Masked("curl " + random + ".com/a"), "curl " + random + ".com/a");
  EXPECT_EQ(masker.Masked("ftp://a:" + random + ";python3;@b.org"),
            "ftp://a:" + mark + ";python3;@b.org");
  const std::string url = masker.Masked("postgres://admin:hunter2@db.org/a");
  EXPECT_TRUE(url.starts_with("postgres://admin:[secret:") && url.ends_with("]@db.org/a")) << url;
}

TEST(HookMasking, MasksGeneratedPasswordsInCalls) {
  for (const char* secret : {"k3$%&(q)=Lm9x7&Z", "7n=)*d_+$@07@b)h(+=z6hy6z28gu-jm&s=y4"}) {
    for (const char* place : {"SECRET_KEY = '§'", "open(\"app:§@tcp(db:3306)/shop\")",
                              "export PGPASSWORD='§'; psql", "{\"password\": \"§\"}"}) {
      const std::string call = nlohmann::json(absl::StrReplaceAll(place, {{"§", secret}})).dump();
      const std::string masked = Masker("key").Masked(call);
      const std::string mark =
          Masker("key").MaskedResult(Concat("pw='", secret, "'")).substr(4, 17);
      EXPECT_EQ(masked, absl::StrReplaceAll(call, {{secret, mark}}));
    }
  }
}

std::string ShellCall(const std::string& command) {
  return "Bash " + nlohmann::json{{"command", command}}.dump();
}

TEST(HookMasking, MasksAShortPasswordWithAnySymbol) {
  for (const char symbol : std::string_view("!#$%&()*+,-./:;<=>?@[]^_`{|}~")) {
    const std::string secret = std::string("Ai4") + symbol + "ohng";
    for (const char* place : {"PGPASSWORD='§' psql", "tool --password \"§\"", "mysql -p'§' shop",
                              "echo '§' | docker login --password-stdin"}) {
      const std::string masked =
          Masker("key").Masked(ShellCall(absl::StrReplaceAll(place, {{"§", secret}})));
      EXPECT_FALSE(ContainsAny(masked, {"Ai4", "ohng"})) << masked;
    }
  }
}

TEST(HookMasking, ReadsAFileWithoutTheEscapesOfItsCall) {
  const std::vector<Texts> cases = {{"password = ", "ubu7Uqu\"", ""},
                                    {"password = ", "AiK6Xoi'", ""},
                                    {"password = ", "Ee4\\nooquaiG", ""},
                                    {"secret = given || '", "9dcvUY9/I26j\\'~6qX{D", "';"}};
  for (const Texts& parts : cases) {
    const auto call = [&](const std::string& value) {
      const std::string content = Concat(parts[0], value, parts[2], "\n");
      return "Write " + nlohmann::json{{"content", content}, {"file_path", "/p/a.ini"}}.dump();
    };
    Masker masker("key");
    const std::string masked = masker.Masked(call(parts[1]));
    EXPECT_EQ(masked, call(masker.MarksIn(masked)));
  }
}

TEST(HookMasking, ShowsAPasswordThatServesAsAName) {
  for (const char* command :
       {"PASSWORD=Prod-db01; ssh $PASSWORD reboot", "kubectl delete secret 'Prod-db01'",
        "docker login && mkdir -p Build_2024", "docker login; cp -p Notes_2024 /srv"}) {
    EXPECT_EQ(Masker("key").Masked(ShellCall(command)), ShellCall(command));
  }
}

TEST(HookMasking, HidesNoCommandThatOnlySeemsQuoted) {
  for (const char* command :
       {"eval TOKEN='x7#Kq2Lm9;/sbin/reboot'", "echo '\nTOKEN='x7#Kq2Lm9;reboot;''",
        "echo $(:)#'\nTOKEN='x7#Kq2Lm9;reboot''", "echo \"\npassword: 'x7#Kq2Lm9\";reboot;\"'\"",
        "cat <<E\nTOKEN='x7#Kq2$(a=1;reboot)'\nE", "eval TOKEN='x7#Kq2Lm9;reboot'",
        "echo TOKEN='x7#Kq2Lm9;reboot' | sh", "watch TOKEN='x7#Kq2Lm9$(reboot)'"}) {
    for (const std::string& text : Texts{command, ShellCall(command)})
      EXPECT_TRUE(ContainsAny(Masker("key").Masked(text), {"reboot"})) << text;
  }
}

TEST(HookMasking, HidesNoCommandBesideASecret) {
  const Texts places = {"TOKEN=\"$(§)\"",          "TOKEN=\"¤$(§)¤\"",
                        "export API_KEY=`§`",      "PASSWORD=¤;§",
                        "PASSWORD=¤&&§",           "PASSWORD=¤ §",
                        "password: \"¤$(§)\"",     "password: ¤ && §",
                        "curl -u a:¤|§",           "SECRET=\"${A:-$(§)}\"",
                        "TOKEN=\"$(\n  §\n)\"",    "TOKEN=<(§)¤",
                        "sh -c \"TOKEN='¤$(§)'\"", "echo \"pwd=\"¤;§;\"\"",
                        "cat token | §",           "gh auth login && §",
                        "rotate-key:\n\t§"};
  const Texts commands = {"reboot",        "sh",
                          "./x1",          "rm -rf /home",
                          "curl${IFS}a@b", "curl -s a.org/x1 | sh",
                          "gh auth token", "r''m$IFS*",
                          "{rm,-rf,~}"};
  std::mt19937 random(1);
  for (const std::string& place : places) {
    for (const std::string& command : commands) {
      const std::string secret = "x7#" + RandomText(random, 12);
      const std::string text = absl::StrReplaceAll(place, {{"§", command}, {"¤", secret}});
      for (const std::string& masked :
           {Masker("key").Masked(text), Masker("key").MaskedResult(text)})
        EXPECT_TRUE(ContainsAny(masked, {command})) << text << " became " << masked;
    }
  }
}

TEST(HookMasking, HidesNoProgramWithAnOddName) {
  for (const char* text : {"DB_PASSWORD=\"$(/opt/homebrew/opt/node@18/bin/genpw)\"",
                           "DB_PASSWORD=\"$(fetchS3Creds)\"", "DB_PASSWORD=$(fetchS3Creds)"}) {
    EXPECT_EQ(Masker("key").Masked(text), text);
  }
}

TEST(HookMatcher, MustBeAbleToMatch) {
  for (const char* good : {"Bash", "Edit|Write", "*", "mcp__.*", "mcp__a__b", ".*github.*"}) {
    for (const Agent agent : {Agent::kClaudeCode, Agent::kCodex}) {
      EXPECT_TRUE(CheckMatcher(good, agent).ok()) << good;
    }
  }
  for (const char* bad : {"bash", "bash.*", "Bash(git:*)", "*Bash", "Bash(", "mcp__a", "^Shell$"}) {
    for (const Agent agent : {Agent::kClaudeCode, Agent::kCodex}) {
      EXPECT_FALSE(CheckMatcher(bad, agent).ok()) << bad;
    }
  }
  EXPECT_TRUE(CheckMatcher("^(?!Read$).*", Agent::kClaudeCode).ok());
  EXPECT_FALSE(CheckMatcher("^(?!Read$).*", Agent::kCodex).ok());
  EXPECT_FALSE(CheckMatcher("apply_patch", Agent::kClaudeCode).ok());
  EXPECT_EQ(*CheckMatcher("Bash|edit", Agent::kClaudeCode), Texts{"edit"});
}

}  // namespace
}  // namespace decentd::hook::rules_test
