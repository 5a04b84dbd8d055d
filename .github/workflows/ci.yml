name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    # New advisories and releases of Java appear without any commit.
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  suites:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          names=$(.ci/run --list | jq --raw-input . | jq --slurp --compact-output .)
          echo "names=$names" >>"$GITHUB_OUTPUT"

  test:
    needs: suites
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:bookworm
      # The tests of faults create network namespaces and mounts, and keep files in /dev/shm.
      options: --privileged --init --shm-size 4g
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.suites.outputs.names) }}
    steps:
      - name: Install git
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates curl git zstd
      - uses: actions/checkout@v7
        with:
          # The tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: actions/cache@v6
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      # .ci/run installs the programs that Debian lacks with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Run the checks
        env:
          SUITE: ${{ matrix.suite }}
        run: |
          git config --global --add safe.directory "$PWD"
          # The fuzzer loads a library from there, which Docker forbids by default.
          mount -o remount,exec /dev/shm
          .ci/run "$SUITE"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.suite }}
          path: '**/target/**/*.log'
          retention-days: 7

  # The manual allows any Java from 25 on.
  newest-java:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: newest
        run: |
          version=$(curl -fsSL --retry 3 https://api.adoptium.net/v3/info/available_releases | jq --exit-status .most_recent_feature_release)
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - uses: ./.github/actions/toolchains
        with:
          java-version: ${{ steps.newest.outputs.version }}
      - name: Follow the README
        run: |
          awk '/^```/ { inside = /sh$/; next } inside' README.md >"$RUNNER_TEMP/readme.sh"
          bash -ex "$RUNNER_TEMP/readme.sh" 2>&1 | tee "$RUNNER_TEMP/readme.log"
          grep -qx 'I have the lock' "$RUNNER_TEMP/readme.log"
          # The JVM warns of what a later release will block.
          if grep -r --include '*.log' '^WARNING: ' "$RUNNER_TEMP/readme.log" data; then exit 1; fi
      - name: Test the libraries
        if: ${{ !cancelled() }}
        run: mvn -B verify -pl client,client/junit,client/spring -am

  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - run: go install github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.7.1
      - run: .ci/scan
