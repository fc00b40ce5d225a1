// Wrappers that measure the calls of models and stores. Internal to this module.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "node/llm/models.h"
#include "storage/store.h"

namespace decentd {

// `model`: "answer" or "judge". `abstain` is null if the model has replied. Called on any thread.
using ModelCallEnded =
    std::function<void(const std::string& model, const Abstain* abstain, double seconds)>;
using ModelCallsChanged = std::function<void(const std::string& model, int by)>;

std::unique_ptr<Models> MakeTimedModels(Models& inner, ModelCallEnded ended,
                                        ModelCallsChanged changed);

// Calls `written` after each write, with its duration and result.
std::unique_ptr<Store> MakeTimedStore(Store& inner,
                                      std::function<void(double seconds, bool ok)> written);

}  // namespace decentd
