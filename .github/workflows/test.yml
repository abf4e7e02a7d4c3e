name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    container:
      # ./test installs Debian's Erlang, Elixir and Chromium. The tests create network namespaces and mount small disks.
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what a bare Debian lacks
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git iproute2 procps
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      # scripts/site.sh installs MkDocs with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
        env:
          LANG: C.UTF-8

  # The releases of OTP and Elixir that are newer than Debian's.
  beam:
    strategy:
      fail-fast: false
      matrix:
        otp: ["28", "29"]
        elixir: ["1.19"]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install what a bare Debian lacks
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git iproute2 procps
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - id: beam
        uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: beam
          create-args: -c conda-forge erlang=${{ matrix.otp }} elixir=${{ matrix.elixir }}
          init-shell: none
      - run: echo "${{ steps.beam.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - name: Check the releases, because ./test would install Debian's in place of missing ones
        run: |
          elixir --version | grep '^Erlang/OTP ${{ matrix.otp }} '
          elixir --version | grep '^Elixir ${{ matrix.elixir }}'
      - run: ./test beam

  # What a visitor tries first. The other tests need Linux.
  first-contact:
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.autocrlf true
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: ./starling demo --for 20s
      - run: examples/fleet/run
      - name: Test the protocols, and the system's settings for DNS
        run: >-
          ./mvnw -B -pl modules/discovery -am verify -Dsurefire.failIfNoSpecifiedTests=false
          '-Dtest=dev/starling/core/**/*Test,SystemResolverTest#windows*+theJdk*'
