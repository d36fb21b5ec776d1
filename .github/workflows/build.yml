name: Build

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      full:
        description: Run every test, as the nightly build does
        type: boolean

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    runs-on: ubuntu-24.04
    # Ubuntu has Chromium only as a snap. The init process reaps the servers that the tests kill.
    container:
      image: debian:12
      options: --init --shm-size=1g
    timeout-minutes: 360
    env:
      LANG: C.UTF-8
      FULL: ${{ github.event_name == 'schedule' || inputs.full }}
    steps:
      - name: Install Maven
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates curl git jq maven procps
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # .ci/releases takes the released jars from the history.
      # The checkout belongs to another user than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The last version becomes the default. Only the tests of virtual threads use the other one.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            21
            17
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml') }}
          restore-keys: maven-
      - name: Build the site, and run the linters and the tests
        if: env.FULL != 'true'
        timeout-minutes: 90
        run: JDK21_HOME="$JAVA_HOME_21_X64" .ci/run
      - name: Run every test
        if: env.FULL == 'true'
        run: .ci/run full
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: "*/target/*-reports"

  # Builds as a contributor does: without root, and without installing a server.
  verify:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, java: 21 }
          - { os: ubuntu-24.04, java: 25 }
          - { os: ubuntu-24.04, java: 17, options: -Pspring-boot-4.2 }
          - { os: macos-15, java: 17 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B -ntp verify ${{ matrix.options }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: verify-reports-${{ strategy.job-index }}
          path: "*/target/*-reports"

  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Run the examples for Docker Compose and Testcontainers
        run: .ci/containers
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: container-reports
          path: "*/target/*-reports"

  simulation:
    if: github.event_name == 'schedule' || inputs.full
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init
    timeout-minutes: 120
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the JDK and Maven
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git maven openjdk-17-jdk-headless
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Only restores the cache, because this job downloads a small part of the dependencies.
      - uses: actions/cache/restore@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml') }}
          restore-keys: maven-
      - name: Simulate a cluster with new seeds
        run: .ci/run simulation
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: simulation-reports
          path: |
            sync-recipes/target/surefire-reports
            sync-recipes/target/simulation
