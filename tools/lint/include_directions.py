#!/usr/bin/env python3
"""Checks that modules only include allowed modules. The exit status is 1 if one does not.

    tools/lint/include_directions.py [ROOT]

Reads each #include "..." of C++ files and each import of .proto files. The tables below define the
rules. They must match docs/internals/ARCHITECTURE.md. Folders must not include each other in a
circle, even if the tables allow each of the includes.
"""

import graphlib
import itertools
import pathlib
import re
import sys
from typing import NamedTuple

CORE_VALUES = tuple(f"node/core/{name}.h" for name in (
    "aggregate", "assurance", "bytes", "candidates", "check", "confidence", "council_size",
    "aggregate/same_result", "aggregate/support", "canonical_arguments", "equal_answers", "fault",
    "features", "ids", "limits", "long_answers", "message", "nonce_marks", "points",
    "review", "roster", "second_pass", "shared_fields", "verdict",
    "verified"))

ANYTHING = ("",)
SHARED = ("crypto/", "node/base/text/", "node/base/json/", "node/codec/", "node/proof/", "decentd/",
          "node/base/live_setting.h", "node/base/mutex_lock.h", *CORE_VALUES)
REPORT = (*SHARED, "node/questions/asking/", "node/council/", "node/questions/report/")

# Module -> folders (ending in '/') and headers that it may include in addition to its own. A file
# belongs to the longest matching module, so a folder does not cover a module inside it. Headers of
# other projects are always allowed here.
MAY_INCLUDE = {
    "crypto/": ("node/base/process/write_file.h",),
    "storage/": ("node/base/process/write_file.h", "node/base/process/file_lock.h"),
    "node/core/": ("crypto/digest.h", "crypto/signer.h"),  # digests, and public keys as values
    "node/codec/": ("node/core/", "crypto/", "decentd/"),
    "node/proof/": ("node/core/", "node/codec/", "node/base/text/", "crypto/"),
    "node/proof/history/": ("crypto/", "node/base/text/", "node/proof/", "storage/store.h",
                            *CORE_VALUES),
    "node/base/": (),
    "node/base/text/": (),
    "node/base/json/": ("node/base/text/", "node/core/limits.h"),
    "node/base/log/": (),
    "node/base/help/": ("node/base/text/",),
    "node/base/process/": ("node/base/text/",),
    "node/questions/documents/": ("node/base/text/", "node/base/process/", "node/core/limits.h",
                                  "node/questions/asking/pictures.h"),
    "node/transport/": (*SHARED, "node/base/log/log.h"),
    "node/spending/": (*SHARED, "node/base/process/", "node/questions/asking/cost.h",
                       "storage/store.h", "node/questions/asking/picture_tokens.h"),
    "node/llm/": (*SHARED, "node/base/process/", "node/spending/meter.h",
                  "node/base/http/authorities.h", "node/council/answer_so_far.h",
                  "node/questions/asking/picture_tokens.h"),
    "node/base/http/": ("node/base/text/",),
    "node/council/": SHARED,
    "node/questions/asking/": (*SHARED, "node/council/council.h"),
    "node/questions/report/": (*SHARED, "node/questions/asking/", "node/council/",
                               # The scoreboard asks the pure rules which step has decided.
                               "node/core/aggregate/geometric_median.h",
                               "node/core/aggregate/score_table.h",
                               "node/core/aggregate/guarded_duels.h",
                               "node/core/aggregate/members_first.h"),
    "node/api/": (*REPORT, "node/base/http/", "storage/store.h", "node/core/canonical_arguments.h",
                  "node/questions/documents/", "node/spending/", "node/stored/summaries.h"),
    "node/questions/client/": (*REPORT, "node/base/http/"),
    "node/config/": (*SHARED, "node/api/http_options.h", "node/llm/model_options.h",
                     "node/stored/settings.h", "node/base/process/", "node/spending/limits.h",
                     "node/spending/tariff.h"),
    "node/stored/": (*REPORT, "node/config/", "node/runtime/database/keys.h", "storage/store.h"),
    "node/daemon/metrics/": (*REPORT, "storage/", "node/llm/models.h", "node/spending/"),
    "node/runtime/": ("node/core/", "node/codec/", "node/proof/", "crypto/", "storage/", "decentd/",
                      "node/transport/links.h", "node/llm/models.h", "node/council/council.h",
                      "node/council/deletion.h",
                      "node/council/error_codes.h", "node/questions/asking/days.h",
                      "node/questions/asking/policies/solo.h", "node/base/log/log.h",
                      "node/base/text/", "node/proof/history/", "node/base/http/query.h",
                      "node/base/process/write_file.h", "node/spending/",
                      "node/base/live_setting.h"),
    "node/membership/": (*SHARED, "node/base/log/log.h", "node/config/", "node/council/",
                         "node/runtime/database/", "node/runtime/now.h", "storage/store.h",
                         "node/transport/link_options.h"),
    "node/daemon/": ANYTHING,
    "node/": ANYTHING,         # main.cc
    "tools/decentctl/cluster/": (*SHARED, "node/questions/client/", "node/config/",
                                 "node/base/process/"),
    "tools/decentctl/tables/grading/": SHARED,
    "tools/decentctl/secrets/": ("node/base/text/", "crypto/digest.h"),
    "tools/decentctl/": (*REPORT, "node/questions/client/", "node/config/", "node/base/process/",
                         "node/version.h", "node/api/parse_tools.h", "node/api/held_calls.h",
                         "node/questions/documents/", "node/proof/history/",
                         "node/api/user_reply.h", "node/api/misplaced_choice.h", "node/base/help/",
                         "node/stored/settings.h",
                         # `explain` shows the point that the paper's rule has found.
                         "node/core/aggregate/score_table.h",
                         # `doctor` calls the models as a node does.
                         "node/daemon/model_config.h", "node/llm/compose/",
                         "node/daemon/spending_setup.h", "node/spending/",
                         "node/llm/backends/http/http_backend.h", "node/llm/backends/exec/agent.h",
                         # `doctor` loads the TLS files as a node does.
                         "node/base/http/tls_validity.h",
                         # `database` reads the files of a stopped node.
                         "node/runtime/database/", "storage/"),
    "tools/": ANYTHING,
    "tests/": ANYTHING,
}

# Inside these modules, a folder may include itself, the folders above it, and the listed folders with
# their subfolders. Subfolders inherit the list. Formats therefore do not know each other.
LAYERS = {
    "node/llm/": {"judge/": ("output/",), "review/": ("judge/",), "backends/": ("output/",),
                  "backends/exec/": ("backends/http/rejections.h",),  # agents quote their servers
                  "compose/": ANYTHING},
    "node/api/": {"routes/": ANYTHING},
    "tools/decentctl/": {
        "command_line.cc": ANYTHING,
        "": ("base/", "cluster/", "view/", "secrets/", "stored/"),
        "stored/": ANYTHING,  # each reader returns the present types of the folder that calls it
        # The applications know neither each other nor the client's commands.
        "hook/": ("asking/", "hook/install/", "hook/transcript/"),
        "review/": ("asking/",),
        "tables/": ("asking/", "tables/grading/"),
        # Some commands report on another command's work, or continue it.
        "ask/": ("asking/", "review/review.h"),
        "chat/": ("asking/", "rounds/explain_command.h"),
        "rounds/": ("asking/", "hook/call_report.h"),
        "up/": ("asking/", "hook/"),
        "operate/": ("asking/",),
        "operate/doctor/": ("hook/",),
        "operate/node/": ("operate/roster/roster_proposals.h", "up/yaml_edit.h"),
        "operate/roster/": ("up/model_check.h", "up/processes.h"),
    },
}

# Module -> headers that a pure module must not include: IO, threads, clocks, random numbers, and
# containers without a fixed order.
MUST_NOT_INCLUDE = {
    "node/core/": ("absl/container/", "absl/random/", "absl/synchronization/", "absl/time/",
                   "google/protobuf/", "grpc", "rocksdb/", "decentd/", "sodium", "atomic", "chrono",
                   "ctime", "filesystem", "fstream", "future", "iostream", "mutex", "random",
                   "shared_mutex", "thread", "unordered_map", "unordered_set"),
}
MUST_NOT_INCLUDE["node/proof/history/"] = MUST_NOT_INCLUDE["node/core/"]

# Their includes do not count for a circle. A reader of stored forms returns the types of its
# caller, command_line.cc lists all commands, and the benchmarks share helpers with the tests.
BESIDE_THE_LAYERS = ("node/stored/", "tools/decentctl/stored/", "tools/decentctl/command_line.cc",
                     "tests/")

# Each package of messages may only import this package.
SHARED_PROTO = "decentd/types/"

CODE = (".h", ".cc")
SKIPPED = {"build", "third_party", ".git", ".cache", "node_modules"}
INCLUDE = re.compile(r'^\s*#\s*include\s*(?:"([^"]+)"|<([^>]+)>)')
IMPORT = re.compile(r'^\s*import\s+(?:public\s+|weak\s+)?"([^"]+)"')


class Include(NamedTuple):
    """A line of the file `path` that includes `header`."""

    path: str
    line: int
    header: str


def module_of(path):
    modules = [module for module in MAY_INCLUDE if path.startswith(module)]
    return max(modules, key=len) if modules else None


def names(allowed):
    return ", ".join(allowed) if allowed else "no other module"


def layer_problem(module, path, header):
    """The problem of an include inside a module of LAYERS, or None."""
    allowed = [module + other for folder, others in LAYERS[module].items()
               if path.startswith(module + folder) for other in others]
    if path.startswith(header.rpartition("/")[0] + "/") or header.startswith(tuple(allowed)):
        return None
    return f"must not include {header}; move the shared code to a folder above both"


def include_problem(path, quoted, angled, is_file):
    """The problem of this include in the file `path`, or None."""
    module = module_of(path)
    if module is None:
        return None
    if module == "node/" and path.count("/") > 1:
        return f"unknown module of {path}; add it to MAY_INCLUDE"
    for header in MUST_NOT_INCLUDE.get(module, ()):
        target = quoted or angled
        if target == header or (header.endswith("/") and target.startswith(header)) or (
                header == "grpc" and target.startswith("grpc")):
            return f"{module} is pure and must not include {target}; pass the values as arguments"
    if quoted is None:
        return None
    if "/" not in quoted and not is_file(quoted):
        return f'include "{quoted}" by its path from the project root'
    if module in LAYERS and quoted.startswith(module):
        return layer_problem(module, path, quoted)
    ours = module_of(quoted) is not None or quoted.startswith("decentd/")
    if not ours or module_of(quoted) == module or MAY_INCLUDE[module] == ANYTHING:
        return None
    if any(quoted.startswith(allowed) and module_of(allowed) == module_of(quoted)
           for allowed in MAY_INCLUDE[module]):
        return None
    return (f"{module} must not include {quoted} (allowed: {names(MAY_INCLUDE[module])}); move the "
            "shared code to an allowed module, or connect the two in node/daemon")


def import_problem(path, target):
    """The problem of this import in the .proto file `path`, or None."""
    if not target.startswith("decentd/") or target.startswith(SHARED_PROTO):
        return None
    package = "/".join(target.split("/")[:2]) + "/"
    if path.startswith("proto/" + package):
        return None
    return f"must not import {target} of another package; move shared messages to {SHARED_PROTO}"


def folder_of(path: str) -> str | None:
    """The module of a file. In a module with LAYERS, each direct subfolder counts separately."""
    module = module_of(path)
    if module not in LAYERS:
        return module
    subfolder, slash, _ = path.removeprefix(module).partition("/")
    return module + subfolder + slash if slash else module


def circle_problem(includes: list[Include]) -> str | None:
    """Describes one circle of folders, if the includes form any."""
    places: dict[str, dict[str, str]] = {}  # by the including and the included folder
    for include in includes:
        source, target = folder_of(include.path), folder_of(include.header)
        if include.path.startswith(BESIDE_THE_LAYERS):
            continue
        if source and target and source != target:
            places.setdefault(source, {}).setdefault(target, f"{include.path}:{include.line}")
    try:
        graphlib.TopologicalSorter(places).prepare()
    except graphlib.CycleError as error:
        circle = error.args[1][::-1]
        first, *others = (places[source][target] for source, target in itertools.pairwise(circle))
        return (f"{first}: forms the circle {' -> '.join(circle)} with {', '.join(others)}; move "
                "the shared code to one of these folders")
    return None


def check(root):
    """Yields 'file:line: problem' for all files under root."""
    allowed = []
    for file in sorted(root.rglob("*")):
        relative = file.relative_to(root)
        if SKIPPED.intersection(relative.parts[:-1]) or not file.is_file():
            continue
        path = relative.as_posix()
        if file.suffix not in CODE and file.suffix != ".proto":
            continue
        for number, line in enumerate(file.read_text(encoding="utf-8").splitlines(), 1):
            problem = None
            if file.suffix in CODE and (match := INCLUDE.match(line)):
                problem = include_problem(path, match[1], match[2],
                                          lambda name: (root / name).is_file())
                if match[1] and not problem:
                    allowed.append(Include(path, number, match[1]))
            elif file.suffix == ".proto" and (match := IMPORT.match(line)):
                problem = import_problem(path, match[1])
            if problem:
                yield f"{path}:{number}: {problem}"
    if circle := circle_problem(allowed):
        yield circle


def main(arguments):
    if len(arguments) > 1:
        print(__doc__, file=sys.stderr)
        return 2
    root = pathlib.Path(arguments[0]) if arguments else pathlib.Path(__file__).parents[2]
    if not (root / "CMakeLists.txt").is_file():
        print(f"{root} is not the root of the project; expected a folder with CMakeLists.txt",
              file=sys.stderr)
        return 2
    problems = list(check(root))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
