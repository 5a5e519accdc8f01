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
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install Perigee
        shell: bash
        env:
          # A git repository or a tarball. A pull request from a fork gets no variables, and needs the URL here.
          SOURCE: ${{ vars.PERIGEE_SOURCE }}
          # A tag, a branch or a whole commit id of that git repository; empty for its default branch.
          REVISION: ""
        run: |
          [[ -z "$REVISION" ]] && command -v perigee && exit 0
          home="$RUNNER_TEMP/perigee"
          mkdir "$home"
          case "${SOURCE%%\?*}" in
            "")
              echo "::error::The workflow has no URL of Perigee. Run 'perigee perf gate init --source URL', and" \
                "commit the change. The repository variable PERIGEE_SOURCE works too, but not for forks."
              exit 1 ;;
            *.tar.gz | *.tgz)
              if [[ -n "$REVISION" ]]
              then
                echo "::error::The URL of a tarball names its version. Empty REVISION, or name a git repository."
                exit 1
              fi
              curl -fsSL "${SOURCE/#\//file:///}" | tar -xz -C "$home" --strip-components=1
              echo "$home/bin" >> "$GITHUB_PATH" ;;
            *)
              git -C "$home" init -q
              git -C "$home" fetch --depth 1 -- "$SOURCE" "${REVISION:-HEAD}"
              git -C "$home" checkout -q FETCH_HEAD
              echo "$home/scripts" >> "$GITHUB_PATH" ;;
          esac
      # A regression fails this step, and so does an inconclusive result, which says what would decide it.
      - name: Compare with the target branch
        shell: bash
        working-directory: "."
        run: |
          trap 'cat "$RUNNER_TEMP"/gate-report/*.md >> "$GITHUB_STEP_SUMMARY" || true' EXIT
          perigee perf gate --baseline 'git:HEAD^1' --out "$RUNNER_TEMP/gate-report"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: perf-gate
          path: ${{ runner.temp }}/gate-report
