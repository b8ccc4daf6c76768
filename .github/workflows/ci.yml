name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      commit:
        description: Run npm run prove on this full commit hash or tag, instead of on the selected branch
        type: string

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ inputs.commit || github.ref }}
  cancel-in-progress: true

env:
  CHECKS: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '.ci/prove' || '.ci/run' }}

jobs:
  plan:
    name: List the parts of .ci/run or of npm run prove
    runs-on: ubuntu-latest
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ inputs.commit }}
      - id: list
        shell: bash
        run: |
          parts=$("$CHECKS" --list | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.part }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The scripts install Debian packages, and the tests create network namespaces and containers.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ inputs.commit }}
      - if: env.CHECKS == '.ci/prove'
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm ci
      - run: '"$CHECKS" "$PART"'
        env:
          PART: ${{ matrix.part }}

  # The project does not claim to work on these systems, so a failure is only a report.
  other-systems:
    name: npm test (${{ matrix.os }})
    if: github.event_name == 'schedule'
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    # A job that exceeds its own limit is cancelled instead of failed, so each long step has a limit.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
        timeout-minutes: 10
      - run: npm test
        timeout-minutes: 25
      - run: npm run integration
        timeout-minutes: 40
      - run: npm run demo
        timeout-minutes: 5
