extern "C" {
const char* __lsan_default_suppressions() { return "leak:libcares"; }
const char* __tsan_default_options() { return "ignore_noninstrumented_modules=1"; }
}
