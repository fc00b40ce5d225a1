// The text of DOCX, of PPTX, and of the drawings on a sheet. All three have paragraphs, runs and
// tables with the same names. Square brackets mark what is not plain text: "[deleted: 3 months]".
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "node/questions/documents/office/package.h"

namespace decentd::office {

inline constexpr char kHasComments[] = "has comments, which the models read too";
inline constexpr char kHasObjects[] =
    "has pictures, charts or objects, which the models do not see";

// Both leave out hidden text, and are empty if the file shows no text of its own.
std::string WordText(Package& package, const std::string& part);
std::string SlidesText(Package& package, const std::string& part);
// `place` is for warnings. `shows` decides whether the cells of an anchor leave room for its shape.
using ShowsAnchor = std::function<bool(const Element& anchor)>;
std::string DrawingText(Package& package, const std::string& part, const std::string& place,
                        const ShowsAnchor& shows);

std::string TableLine(const std::vector<std::string>& cells);  // "| a | b |\n"
// Both throw if the text cannot fit into a question.
void CheckText(size_t bytes);
void AddText(std::string& text, std::string_view more);

// Marks a run that is struck out, raised or lowered. `style`: its properties, in any format.
std::string StyledText(const Element& style, const std::string& text);

}  // namespace decentd::office
