// Reads JSON as text. Parsed JSON loses equal members and the digits of large numbers. Pure
// functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace decentd::llm {

// Whether the text is a JSON object (RFC 8259) in which no object has two members with the same
// name. Parsers disagree on the value of such members.
bool IsUniqueObject(const std::string& text);

// The whole text if it is one JSON value, otherwise the objects and lists between its words,
// without those inside an object or list that has no end.
std::vector<std::string_view> JsonValuesIn(std::string_view text);

// Whether the text is a JSON value, or a number that JSON parsers reject, such as 1e400 or NaN.
bool IsJsonOrNumber(std::string_view text);

// The word in JSON if it is True, False or None of Python, otherwise the same text.
std::string_view JsonWord(std::string_view word);

// The text as a JSON string. Replaces bytes that are not UTF-8.
std::string JsonString(std::string_view text);

// The characters of a string in JSON or Python, from the text between its quotes. An unknown escape
// keeps its backslash. Half a pair of surrogates becomes U+FFFD.
std::string Unescaped(std::string_view text);

// Some servers return the arguments of a tool call as an object. Replaces each object that is the
// value of a member of this name with its text, as in OpenAI's API.
std::string WithArgumentsAsText(std::string_view json, std::string_view name = "arguments");

// Python writes NaN, Infinity and -Infinity, which JSON lacks. Replaces them by null.
std::string WithFiniteNumbers(std::string json);

// The same JSON without white space between its values, and without escapes that hide characters.
// REQUIRES: valid JSON.
std::string PlainJson(std::string_view json);

}  // namespace decentd::llm
