#include "tools/decentctl/asking/sampling_options.h"

#include <iterator>
#include <string>
#include <vector>

namespace decentd {

void AddSamplingOptions(CLI::App* command, Sampling& sampling) {
  command->add_option("--max-tokens", sampling.max_tokens, "Maximum number of tokens in an answer");
  command->add_option("--temperature", sampling.temperature, "Sampling temperature, 0 to 2");
  command->add_option("--top-p", sampling.top_p, "Nucleus sampling, above 0 up to 1");
  command->add_option("--seed", sampling.seed, "Sampling seed; some models ignore it");
  command
      ->add_option("--reasoning-effort", sampling.reasoning_effort,
                   "How long a thinking model thinks; other models ignore it")
      ->type_name("LEVEL")
      ->check(CLI::IsMember(
          std::vector<std::string>(std::begin(kReasoningEfforts), std::end(kReasoningEfforts))));
}

}  // namespace decentd
