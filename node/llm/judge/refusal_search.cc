#include "node/llm/judge/refusal_search.h"

#include <algorithm>
#include <numeric>

namespace decentd::llm {

RefusalSearch::RefusalSearch(size_t answers) : open_(answers) {
  std::iota(open_.begin(), open_.end(), size_t{0});
  Choose();
}

bool RefusalSearch::Refused() {
  if (step_.answers.empty()) return false;
  suspects_ = step_.answers;
  suspects_refused_ = true;
  Choose();
  return true;
}

void RefusalSearch::Accepted() {
  if (step_.answers.empty()) {
    question_accepted_ = true;
  } else if (step_.scores) {
    Remove(step_.answers, open_);
    suspects_.clear();
  } else {
    Remove(step_.answers, suspects_);
    suspects_refused_ = false;
  }
  Choose();
}

void RefusalSearch::Again() {
  question_accepted_ = true;
  suspects_.clear();
  Choose();
}

void RefusalSearch::Remove(const std::vector<size_t>& answers, std::vector<size_t>& from) {
  std::erase_if(from, [&](size_t answer) {
    return std::find(answers.begin(), answers.end(), answer) != answers.end();
  });
}

void RefusalSearch::Choose() {
  if (suspects_.size() == 1 && suspects_refused_ && question_accepted_) {
    Remove(suspects_, open_);
    suspects_.clear();
  }
  if (suspects_.empty()) {
    step_ = {open_, true};
  } else if (!question_accepted_) {
    step_ = {{}, false};
  } else if (suspects_.size() == 1) {
    step_ = {suspects_, true};
  } else {
    const auto half = static_cast<std::ptrdiff_t>(suspects_.size() / 2);
    step_ = {{suspects_.begin(), suspects_.begin() + half}, false};
  }
}

}  // namespace decentd::llm
