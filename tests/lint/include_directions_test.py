"""The include checker finds forbidden includes in small trees."""

import contextlib
import io
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "tools" / "lint"))
import include_directions


class IncludeDirections(unittest.TestCase):
    def check(self, files):
        with tempfile.TemporaryDirectory() as directory:
            root = pathlib.Path(directory)
            for name, text in files.items():
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).write_text(text)
            return list(include_directions.check(root))

    def assert_allowed(self, path, line):
        self.assertEqual(self.check({path: line + "\n"}), [])

    def assert_caught(self, path, line):
        problems = self.check({path: "// first line\n" + line + "\n"})
        self.assertEqual([problem.split(" ")[0] for problem in problems], [f"{path}:2:"])

    def test_core_sees_only_digests_and_keys(self):
        self.assert_allowed("node/core/a.h", '#include "crypto/digest.h"')
        self.assert_allowed("node/core/a.h", '#include "node/core/aggregate/rules.h"')
        self.assert_caught("node/core/a.h", '#include "crypto/keyfile.h"')
        self.assert_caught("node/core/sub/a.cc", '#include "node/codec/x.h"')
        self.assert_caught("node/core/a.cc", '#include "decentd/types/v1/types.pb.h"')

    def test_core_stays_pure(self):
        for header in ("<chrono>", "<thread>", "<random>", "<unordered_map>", "<grpcpp/grpcpp.h>",
                       '"grpcpp/grpcpp.h"', '"rocksdb/db.h"', '"absl/container/flat_hash_map.h"'):
            self.assert_caught("node/core/a.cc", f"#include {header}")
        self.assert_allowed("node/core/a.cc", "#include <map>")
        self.assert_allowed("node/runtime/a.cc", "#include <thread>")

    def test_shells_never_see_each_other(self):
        for shell in ("transport", "llm", "api", "config"):
            self.assert_allowed(f"node/{shell}/a.cc", f'#include "node/{shell}/b.h"')
            self.assert_allowed(f"node/{shell}/a.cc", '#include "node/core/roster.h"')
            self.assert_allowed(f"node/{shell}/a.cc", '#include "node/base/text/text.h"')
            self.assert_allowed(f"node/{shell}/a.cc", '#include "decentd/peer/v1/peer.pb.h"')
            self.assert_caught(f"node/{shell}/a.cc", '#include "node/core/round.h"')
            self.assert_caught(f"node/{shell}/a.cc", '#include "node/runtime/driver.h"')
            for other in {"transport", "llm", "api", "config"} - {shell}:
                self.assert_caught(f"node/{shell}/a.cc", f'#include "node/{other}/b.h"')

    def test_formats_see_only_the_folders_above_them(self):
        self.assert_allowed("node/llm/backends/new/a.cc", '#include "node/llm/backends/b.h"')
        self.assert_allowed("node/llm/backends/new/a.cc", '#include "node/llm/output/b.h"')
        self.assert_allowed("node/api/routes/a.cc", '#include "node/api/new/b.h"')
        self.assert_caught("node/llm/backends/new/a.cc", '#include "node/llm/backends/openai/b.h"')
        self.assert_caught("node/llm/a.cc", '#include "node/llm/judge/b.h"')
        self.assert_caught("node/api/ask/a.cc", '#include "node/api/openai/b.h"')

    def test_config_sees_only_the_options_of_models(self):
        self.assert_allowed("node/config/a.h", '#include "node/llm/model_options.h"')
        self.assert_caught("node/api/a.h", '#include "node/llm/model_options.h"')

    def test_reports_do_not_depend_on_the_readers_of_stored_forms(self):
        self.assert_allowed("node/stored/a.cc", '#include "node/questions/report/json.h"')
        self.assert_caught("node/questions/report/a.cc", '#include "node/stored/settings.h"')

    def test_runtime_sees_only_the_shells_interfaces(self):
        self.assert_allowed("node/runtime/a.cc", '#include "node/transport/links.h"')
        self.assert_allowed("node/runtime/a.cc", '#include "storage/store.h"')
        self.assert_caught("node/runtime/a.cc", '#include "node/transport/grpc_links.h"')

    def test_the_lowest_modules_see_nothing(self):
        self.assert_caught("crypto/a.cc", '#include "storage/store.h"')
        self.assert_caught("storage/a.cc", '#include "node/core/ids.h"')
        self.assert_allowed("storage/a.cc", '#include "absl/status/status.h"')

    def test_main_tools_and_tests_wire_everything(self):
        for path in ("node/main.cc", "tools/drill/a.cc", "tests/sim/a.cc"):
            self.assert_allowed(path, '#include "node/transport/grpc_links.h"')

    def test_decentctl_is_a_client_of_the_node(self):
        path = "tools/decentctl/ask/a.cc"
        for header in ("node/questions/client/ask.h", "node/questions/report/round_report.h",
                       "node/api/parse_tools.h", "node/base/process/child_process.h",
                       "tools/decentctl/view/b.h"):
            self.assert_allowed(path, f'#include "{header}"')
        for header in ("node/api/openai/chat_tools.h", "node/llm/backends/exec/exec.h",
                       "node/runtime/replica.h", "node/transport/links.h", "node/core/round.h",
                       "node/stored/upgrade_members.h", "tools/drill/copier.h", "tests/sim/world.h"):
            self.assert_caught(path, f'#include "{header}"')

    def test_decentctl_has_layers(self):
        line = '#include "tools/decentctl/{}/b.h"'.format
        for upper, lower in (("tables/batch", "tables"), ("tables", "asking"),
                             ("hook/commands", "hook"), ("operate/doctor", "hook"),
                             ("review", "secrets"), ("asking", "base"), ("base", "secrets")):
            self.assert_allowed(f"tools/decentctl/{upper}/a.cc", line(lower))
            self.assert_caught(f"tools/decentctl/{lower}/a.cc", line(upper))
        self.assert_caught("tools/decentctl/tables/batch/a.cc", line("tables/evaluate"))
        self.assert_caught("tools/decentctl/review/a.cc", line("hook"))

    def test_a_folder_does_not_cover_a_module_inside_it(self):
        line = '#include "node/proof/history/log.h"'
        self.assert_allowed("node/runtime/a.cc", line)
        self.assert_caught("node/proof/a.cc", line)
        self.assert_caught("node/api/a.cc", line)
        self.assert_caught("node/daemon/metrics/a.cc", '#include "node/daemon/seat.h"')

    def test_allowed_includes_must_not_form_a_circle(self):
        files = {"tools/decentctl/base/a.cc": '#include "tools/decentctl/view/b.h"',
                 "tools/decentctl/view/a.cc": '#include "tools/decentctl/base/b.h"'}
        for path, line in files.items():
            self.assert_allowed(path, line)
        (problem,) = self.check(files)
        for path in files:
            self.assertIn(f"{path}:1", problem)

    def test_a_new_module_must_say_what_it_may_include(self):
        self.assert_caught("node/attic/a.cc", '#include "node/core/ids.h"')

    def test_includes_are_written_from_the_root(self):
        self.assert_caught("node/llm/a.cc", '#include "b.h"')

    def test_protos_import_only_the_shared_types(self):
        self.assert_allowed("proto/decentd/peer/v1/peer.proto",
                            'import "decentd/types/v1/types.proto";')
        self.assert_allowed("proto/decentd/peer/v1/peer.proto",
                            'import "decentd/peer/v1/more.proto";')
        self.assert_allowed("proto/decentd/peer/v1/peer.proto",
                            'import "google/protobuf/empty.proto";')
        self.assert_caught("proto/decentd/peer/v1/peer.proto",
                           'import "decentd/store/v1/store.proto";')
        self.assert_caught("proto/decentd/types/v1/types.proto",
                           'import "decentd/peer/v1/peer.proto";')

    def test_builds_are_skipped(self):
        self.assert_allowed("build/release/crypto/a.cc", '#include "node/core/ids.h"')

    def test_a_folder_without_the_project_is_rejected(self):
        with tempfile.TemporaryDirectory() as directory, \
                contextlib.redirect_stderr(io.StringIO()):
            self.assertEqual(include_directions.main([directory]), 2)


if __name__ == "__main__":
    unittest.main()
