#include "tools/decentctl/secrets/source_keys.h"

#include <string>

#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"

namespace decentd::review::source_keys_test {
namespace {

struct Form {
  std::string With(const std::string& value) const {
    return absl::StrReplaceAll(text, {{"§", value}});
  }

  std::string MaskedWith(const std::string& value) const {
    const std::string content = With(value);
    KnownKeys keys;
    keys.Add(key_forms::LiteralKeys(content, {path}));
    return keys.Masked(content, path);
  }

  const char* path;
  const char* text;  // § stands for the value
};

void ExpectMasked(const Form& form, const std::string& secret) {
  EXPECT_EQ(form.MaskedWith(secret), form.With("[secret:1]"));
}

constexpr Form kWeakName{"a.go", R"(var jwtKey = []byte("§"))"};
constexpr Form kConnection{"appsettings.json", R"("Db": "Server=db;Password=§;Encrypt=true")"};

TEST(SourceKeys, MasksSyllablesAfterAWeakName) {
  for (const char* secret :
       {"Tha-Tho2", "Ieghe.i2", "zoNaLeSh1Chexah:", "Mu{e9he}", R"(Io\\xee8z)", R"(jie7Ohngie\"l)"})
    ExpectMasked(kWeakName, secret);
}

TEST(SourceKeys, ShowsNamesAndPatternsAfterAWeakName) {
  for (const char* code :
       {"Device-1", "Machine_2", "Ctrl+F12", "Base64.Data", "0[oO][0-7]+", "{$left64}.{$right64}"})
    EXPECT_EQ(kWeakName.MaskedWith(code), kWeakName.With(code));
}

TEST(SourceKeys, TheLinesOfACallAreNoTable) {
  for (const char* text :
       {"    SECRET_KEY,\n    §,\n", "SECRET_KEY,\r\n§,\r\n", "\tsecret,\n\t§,\n",
        "    user, SECRET_KEY,\n    a,§,\n", "  String secret;\n  §;\n"}) {
    const Form form{"a.py", text};
    EXPECT_EQ(form.MaskedWith(R"(algorithms=["HS256"])"), form.With(R"(algorithms=["HS256"])"));
  }
  for (const char* text :
       {"user,password\na,§\n", "password;role;\n§;a;\n", "  user,password\n  a,§\n"})
    EXPECT_EQ(Form({"a.csv", text}).MaskedWith("x7#Kq2%Lm9").find("Kq2"), std::string::npos)
        << text;
}

TEST(SourceKeys, AConnectionStringHasNoExpressions) {
  ExpectMasked(kConnection, "e1db911579c820018c814a036428ccab");
  ExpectMasked(kConnection, "pi_mieP2");
}

TEST(SourceKeys, ALoginsArgumentEndsAtItsOwnQuotationMark) {
  ExpectMasked({"a.java", R"(getConnection(url, "root", "§");)"}, "k$',<ScusW!9`cPO8/<^fye4");
  ExpectMasked({"a.py", "get(url, auth=('user', '§'))"}, R"(M!Uk?p9-qn_*W#",[y)");
}

TEST(SourceKeys, AnElementCanHaveAttributes) {
  ExpectMasked({"a.xml", R"(<property name="password">§</property>)"}, "=`uP,lV$9tB*!+UWf`&lt;cwV");
}

TEST(SourceKeys, AnElementHasNoEscapes) {
  ExpectMasked({"a.xml", "<password>§</password>"}, R"(Ae\ngie2Zu4aet?u)");
}

TEST(SourceKeys, ASettingOfAFormatShowsOnlyAPlainCommand) {
  for (const Form& form : {kConnection, Form{"a.properties", "ssl.key-store-password=§"},
                           Form{"compose.yaml", "  environment:\n    - A=1\n    - DB_PASSWORD=§"},
                           Form{"a.service", R"(Environment="API_SECRET=§")"}}) {
    ExpectMasked(form, "uTh&a3la");
    EXPECT_EQ(form.MaskedWith("x7#Kq2%Lm9&reboot"), form.With("[secret:1]&reboot"));
    EXPECT_EQ(form.MaskedWith("x7#Kq2%Lm9$(id)"), form.With("[secret:1]$(id)"));
  }
}

TEST(SourceKeys, AScriptInAFileOfSettingsShowsEachCommand) {
  for (const Form& form : {Form{"a.properties", "PASSWORD=§"},
                           Form{"ci.yml", "environment:\n- A=1\nscript:\n- PASSWORD=§"},
                           Form{"a.service", R"(ExecStart=su -c "PASSWORD=§")"},
                           Form{"package.json", R"("start": "Mode=1;Password=§")"},
                           Form{"a.sh", "environment:\n- PASSWORD=§"}}) {
    EXPECT_EQ(form.MaskedWith("x7#Kq2%Lm9|sh"), form.With("[secret:1]|sh"));
  }
}

TEST(SourceKeys, AFunctionOfAShellCanHaveAnyName) {
  for (const char* line : {R"x(KEY="${KEY:-$(getS3Key)}")x", R"(TOKEN="${TOKEN:-`Get-Token2`}")"})
    EXPECT_EQ((Form{"ci.yml", line}.MaskedWith("")), line);
  for (const Form& form :
       {Form{"Dockerfile", R"x(RUN TOKEN="§$(nc9Xk2)")x"}, Form{"", "SECRET=§<(VBoxManage)"},
        Form{"a.sh", "SECRET=§;wipeAll2"}, Form{"a.bash", "SECRET=§|Log::send"}}) {
    ExpectMasked(form, "Zk39xPq4Lm");
  }
}

TEST(SourceKeys, AScriptsQuotedLoginHasNoFunctions) {
  ExpectMasked({"a.sh", "cat <<END\nEND\ncurl -u 'admin:§' a.org"}, "ohK&oo2Aigh3qui5");
}

TEST(SourceKeys, ShowsTheNamesOfMembersAndCalls) {
  for (const char* code :
       {"if (accessToken['x5t#S256']) fail('x5t#S256');", "token = cookies[0][\"__Host-Id2\"]",
        "cnf = { 'x5t#S256': a }; check(token, 'x5t#S256')",
        "credential_id: 'org.iso.18013.5.1.mDL',",
        "the code->token exchange (aka. `authWithOAuth2Code()`)"}) {
    EXPECT_EQ((Form{"a.js", code}.MaskedWith("")), code);
  }
  ExpectMasked({"a.py", "passwords = ['§', 'a']"}, "x5t#S256");
  ExpectMasked({"a.py", "tokens['§'] = user"}, "9fceb02d0ae598e95dc970b74767f193");
}

}  // namespace
}  // namespace decentd::review::source_keys_test
