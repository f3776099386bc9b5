# Runs the long suite every night, with one job for each part.
name: full
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed-factor:
        description: Multiplies the number of random runs
        default: "1"

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        run: echo "parts=$(.ci/full --list | jq --raw-input . | jq --slurp --compact-output .)" >> "$GITHUB_OUTPUT"

  run:
    needs: list
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      # Tests of upgrades build earlier releases from the history.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 20
          cache: npm
      - if: contains(fromJSON('["docs", "versions", "newest-servers", "wine"]'), matrix.part)
        uses: mamba-org/setup-micromamba@v3
      - run: npm ci --no-audit --no-fund
      - run: .ci/full "$PART"
        env:
          PART: ${{ matrix.part }}
          SEED_FACTOR: ${{ inputs.seed-factor }}
