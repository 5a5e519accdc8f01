name: performance gate

on: pull_request

permissions:
  contents: read

jobs:
  gate:
    # A runner that does nothing else gives fewer inconclusive results.
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      # The candidate is the merge of the pull request, and its first parent is the baseline.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 2
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - name: Install Perigee
        shell: bash
        env:
          SOURCE: ${{ vars.PERIGEE_SOURCE }}
        run: |
          command -v perigee && exit 0
          home="$RUNNER_TEMP/perigee"
          case "$SOURCE" in
            "")
              echo "::error::Set the repository variable PERIGEE_SOURCE to the URL of Perigee's repository or tarball."
              exit 1 ;;
            *.tar.gz)
              mkdir "$home"
              curl -fsSL "${SOURCE/#\//file:///}" | tar -xz -C "$home" --strip-components=1
              echo "$home/bin" >> "$GITHUB_PATH" ;;
            *)
              git clone --depth 1 -- "$SOURCE" "$home"
              echo "$home/scripts" >> "$GITHUB_PATH" ;;
          esac
      # A regression fails this step, and so does an inconclusive result, which says what would decide it.
      - name: Compare with the target branch
        shell: bash
        run: |
          trap 'cat target/gate-report/*.md >> "$GITHUB_STEP_SUMMARY" || true' EXIT
          perigee perf gate --baseline 'git:HEAD^1' --out target/gate-report
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: perf-gate
          path: target/gate-report
