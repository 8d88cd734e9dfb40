# Checked with actionlint, but not yet run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The rolling upgrade test builds the previous release.
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last one is the default.
          java-version: |
            25
            17
      - uses: actions/setup-go@v5
        with:
          go-version-file: clients/go/go.mod
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the checks as root, because the full-disk tests mount a file system
        run: |
          sudo git config --system --add safe.directory '*'
          sudo --preserve-env env "PATH=$PATH" "JAVA_25_HOME=$JAVA_HOME_25_X64" CHROMIUM=google-chrome .ci/run
