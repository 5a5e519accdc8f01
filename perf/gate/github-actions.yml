# The gate of Perigee's own repository: copy it to .github/workflows/perf-gate.yml. An inconclusive result fails too.
# For another repository, use "perigee perf gate init".
name: performance gate

on: pull_request

permissions:
  contents: read

jobs:
  gate:
    # A runner that does nothing else gives fewer inconclusive results.
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        scenario: [ack-ipc, e2e-ipc, throughput-ipc]
    env:
      SCENARIO: ${{ matrix.scenario }}
    steps:
      # The candidate is the merge of the pull request, and its first parent is the baseline.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Compare with the target branch
        shell: bash
        run: |
          status=0
          scripts/perigee perf gate --baseline 'git:HEAD^1' --candidate . --budget 10% \
            --scenario "perf/gate/$SCENARIO.conf" --out target/gate --history target/gate/history.jsonl || status=$?
          if [[ -s "target/gate/$SCENARIO.md" ]]
          then
            cat "target/gate/$SCENARIO.md" >> "$GITHUB_STEP_SUMMARY"
          fi
          exit "$status"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: perf-gate-${{ matrix.scenario }}
          path: target/gate
