// What a question will probably cost. Pure.
#pragma once

namespace decentd::spending {

struct Tokens {
  double prompt = 0, reply = 0;
};

// One request of a judge that does not think, without the question.
Tokens UsualSheet(int answers, double answer_tokens);

}  // namespace decentd::spending
