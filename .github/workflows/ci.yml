name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests mount file systems, create networks and boot systemd. Loop devices appear only in the host's /dev.
      options: --privileged --init --volume /dev:/dev
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git and what the Maven wrapper needs
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git unzip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"

      # The upgrade tests build the commits of earlier releases.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false

      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none

      # Debian 12 has no JDK 25.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"

      - run: .ci/run

      - name: Keep the reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: "**/target/*-reports"
