#include "node/base/process/process_stat.h"

#include <fstream>
#include <sstream>

#include "node/base/text/text.h"

namespace decentd {

std::string ReadFromProc(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream("/proc/" + name).rdbuf();
  return text.str();
}

ProcessStat StatOfProcess(std::string_view pid) {
  const std::string stat = ReadFromProc(Concat(pid, "/stat"));
  // The second field is the program's name, which can contain any character.
  const auto fields = Split(std::string_view(stat).substr(stat.rfind(')') + 1), ' ');
  const auto field = [&](size_t number) { return std::string(fields[number - 2]); };
  if (fields.size() <= 20) return {};
  return {.pid = stat.substr(0, stat.find(' ')),
          .state = field(3),
          .parent = field(4),
          .session = field(6),
          .terminal = field(7),
          .user_ticks = field(14),
          .system_ticks = field(15),
          .threads = field(20),
          .start = field(22)};
}

}  // namespace decentd
