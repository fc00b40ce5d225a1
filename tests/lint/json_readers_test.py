"""tools/lint/json_readers.py"""

import unittest

from small_project import ProjectTest

FORBIDDEN = [
    "auto a = nlohmann::json::parse(text);",
    "auto a = Tree::parse(text, nullptr, false);",
    "auto a = nlohmann::basic_json<>::accept(text);",
    "T::sax_parse(text, &handler);",
    "auto read = &decltype(a)::template parse<Text>;",
    "auto a = Tree::from_cbor(bytes);",
    'auto a = "[]"_json;',
    'auto a = R"x({"a": ")"})x"_json;',
    "nlohmann::ordered_json a; in >> a;",
    "void Read(Tree* a) { in >> *a; }",
    "auto a = Tree::object(); in>>a;",
    "Tree a; a = a.parse(text);",
    "auto a = Tree().parse(text);",
    """Get("http://a", '"', 1'000, Tree::parse(text), 2'000, "");""",
]
ALLOWED = """
// Json::parse(text)
/* Json::accept(text) */
const char* name = "Json::parse(text)";
auto a = ParseJson<Json>(text).at("/a"_json_pointer);
try { app.parse(argc, argv); } catch (const Json::parse_error&) { return ::accept(socket); }
int number; in >> number;
Json value; void Use(std::vector<std::vector<int>> value);
"""


class JsonReaders(ProjectTest):
    def test_each_way_to_parse_is_reported_with_its_line(self):
        self.write("node/tree.h", "using Tree = nlohmann::ordered_json;\nTree member_;\n")
        self.write("node/tree.cc", "in >> member_;\n")
        for number, code in enumerate(FORBIDDEN):
            self.write(f"tools/{number}.cc", f"/* two\nlines */\n{code}\n")
        output = self.tool("json_readers.py", self.root, expect=1)
        self.assertIn("node/tree.cc:1:", output)
        for number, code in enumerate(FORBIDDEN):
            self.assertIn(f"tools/{number}.cc:3:", output, code)

    def test_the_reader_tests_and_similar_code_pass(self):
        self.write("node/base/json/reader.cc", FORBIDDEN[0])
        self.write("tests/a.cc", FORBIDDEN[0])
        self.write("node/api/a.cc", ALLOWED)
        self.tool("json_readers.py", self.root, expect=0)

    def test_a_wrong_root_is_an_error(self):
        self.tool("json_readers.py", self.root, expect=2)


if __name__ == "__main__":
    unittest.main()
