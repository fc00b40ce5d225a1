# The readers of what earlier releases have stored. Each file is part of the library that calls it.
target_sources(config PRIVATE settings.cc)
target_sources(daemon PRIVATE upgrade_members.cc)
