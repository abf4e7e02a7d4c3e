name: long tests

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      first-seed:
        description: The first seed that an earlier run has printed, to repeat it
        required: false

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part: [lint, modules, simulator, elections, locks, links, channel, beam, processes, networks, deployments, upgrades, browser, model, benchmarks, packages, install, fuzz, spring, otp27, platforms]
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what a bare Debian lacks
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git iproute2 procps
      - uses: actions/checkout@v7
        with:
          # The tests of upgrades build the releases from the history.
          fetch-depth: 0
      - name: Let git read the clone, which belongs to another user than the container has
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - if: matrix.part == 'install' || matrix.part == 'platforms'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ./test --long ${{ matrix.part }}
        env:
          LANG: C.UTF-8
          STARLING_FIRST_SEED: ${{ inputs.first-seed }}
