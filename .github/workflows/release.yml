# Builds the files of a tag, and publishes nothing.
# This workflow passes actionlint. It has not run on GitHub.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tests:
    uses: ./.github/workflows/long.yml

  files:
    needs: tests
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: The tag names the version of the sources
        run: head -n 1 debian/changelog | grep -F "(${GITHUB_REF_NAME#v})"
      - run: .github/on_debian deploy/release --out build/files
      - uses: actions/upload-artifact@v7
        with:
          name: decentd-${{ github.ref_name }}
          path: build/files
          if-no-files-found: error
