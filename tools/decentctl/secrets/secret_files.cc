#include "tools/decentctl/secrets/secret_files.h"

#include <re2/re2.h>

#include "node/base/text/text.h"

namespace decentd {

bool IsSecretFile(std::string_view path) {
  // A name can also follow the colon of git's REVISION:FILE.
  static const re2::RE2 kSecret(
      R"((?s)(^|[/:])()"
      // Environments.
      R"(\.env[^/]*|[^/]*\.env|\.flaskenv|\.dev\.vars|proc/[^/]+/environ)"
      // Folders of logins. The settings of git can have a token in a remote's URL.
      R"(|\.(git|ssh|aws|azure|gnupg|kube|docker|password-store)|\.config/(gcloud|gh|hub|doctl))"
      // Logins of clients and package managers.
      R"(|[._]netrc|\.(npmrc|pypirc|dockercfg|s3cfg|boto|authinfo|msmtprc|fetchmailrc|terraformrc))"
      R"(|\.(my|mylogin)\.cnf|\.curlrc|\.bundle/config)"
      R"(|\.?(pgpass|pg_service|rclone)(\.conf)?|auth\.json|\.m2/settings\.xml)"
      R"(|[^/]*kubeconfig(\.ya?ml)?|kubernetes/[^/]*\.conf|k3s\.yaml)"
      // Passwords of servers.
      R"(|\.?ht(passwd|digest)|etc/g?shadow|userlist\.txt|wp-config\.php)"
      // Data whose name says so. Source files such as credentials.go only handle secrets.
      R"(|([^/]*[._-])?(secrets?|(smb)?credentials|creds|passwords?)([._-][^/]*)?)"
      R"(\.(ya?ml|json|toml|ini|conf|cfg|properties|xml|csv|txt))"
      R"(|\.?(git-|smb)?(secrets?|credentials)|\.passwd-s3fs|service[-_]?account[^/]*\.json)"
      R"(|([^/]*[._-])?(token|pass(word|wd)?|secrets?|(api|secret|access)[-_]?key)(\.txt)?$)"
      // Keys, their stores, and Terraform's values.
      R"(|id_(rsa|dsa|ecdsa|ed25519)[\w-]*|ssh_host_\w+_key)"
      R"(|[^/]*\.(pem|key|p8|p12|pfx|ppk|jks|keystore|keytab|kdbx|ovpn|tfstate|tfvars(\.json)?))"
      // Copies.
      R"()(\.(bak|backup|old|orig|local|save|sw[op]|tmp|txt|\d+)|~)*(/|$))",
      re2::RE2::Latin1);
  // Such as a package "secrets".
  static const re2::RE2 kSource(R"(^[^.]*\.(c|cc|cpp|cs|go|h|java|[jt]sx?|kt|md|py|rb|rs|swift)$)");
  // What browsers, file managers and Emacs put into the name of a copy.
  static const re2::RE2 kCopy(R"(#|copy of |(?: - [^ ./]+|[ _-]copy| ?\([^/()]*\)| \d+)+([./]|$))",
                              re2::RE2::Latin1);
  std::string name = LowerCase(path);
  if (re2::RE2::PartialMatch(name, kSource)) return false;
  return re2::RE2::PartialMatch(name, kSecret) ||
         (re2::RE2::GlobalReplace(&name, kCopy, R"(\1)") > 0 &&
          re2::RE2::PartialMatch(name, kSecret));
}

}  // namespace decentd
