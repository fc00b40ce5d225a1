# The manual as a site. CONTRIBUTING.md has the commands.
site_name: decentd
site_dir: build/site
strict: true
hooks: [tools/site/pages.py]
validation: {omitted_files: warn, absolute_links: warn, unrecognized_links: warn, anchors: warn}

theme:
  name: readthedocs
  custom_dir: tools/site/theme
  highlightjs: false  # the theme would load it from another server
extra_css: [manual.css]

markdown_extensions:
  - toc: {permalink: true}

nav:
  - Overview: index.md
  - INDEX.md
  - Start:
      - start/INSTALL.md
      - start/TUTORIAL.md
  - Use:
      - use/ASKING.md
      - use/CHAT.md
      - use/CHECKS.md
      - use/COSTS.md
      - use/PRIVACY.md
      - use/CONCEPTS.md
      - use/MODELS.md
      - use/CLIENTS.md
      - use/REVIEWS.md
      - use/ACTION.md
      - use/TABLES.md
      - use/AGENTS.md
      - use/TROUBLESHOOTING.md
  - Operate:
      - operate/SETUP.md
      - operate/ACCESS.md
      - operate/COMPOSE.md
      - operate/SERVICE.md
      - operate/KUBERNETES.md
      - operate/OPERATIONS.md
      - operate/RECOVERY.md
      - operate/PROOFS.md
      - operate/UPGRADING.md
      - CHANGELOG.md
  - Reference:
      - reference/GLOSSARY.md
      - reference/CLI.md
      - reference/API.md
      - reference/CONFIGURATION.md
      - reference/CONVERSATIONS.md
      - reference/BATCH.md
      - reference/REVIEW.md
      - reference/HOOK.md
      - reference/DEPLOYMENT.md
      - reference/LIMITS.md
      - reference/SECURITY.md
      - reference/MEASUREMENTS.md
      - reference/PAPER.md
  - Internals:
      - CONTRIBUTING.md
      - internals/ARCHITECTURE.md
      - internals/SPEC.md
      - internals/JUDGING.md
      - internals/MERGE.md
      - internals/HISTORY.md
      - internals/PROVIDERS.md
      - internals/TESTING.md
      - internals/SIMULATION.md
      - internals/EVALUATION.md
      - internals/PERFORMANCE.md
