# shellcheck shell=bash
# Sourced after java.sh by scripts that run from a checkout: builds missing or outdated parts.
#
#   PERIGEE_NO_BUILD   if set, changed sources do not cause a build

# is_out_of_date CHECKOUT HOME SOURCES...: whether the build in HOME is older than the sources.
is_out_of_date()
{
    local -r root="$1" built="$2/.built"
    shift 2
    [[ ! -e "$built" ]] && return 0
    [[ -n "${PERIGEE_NO_BUILD:-}" ]] && return 1
    [[ -n "$(find "$root"/pom.xml "$root"/*/pom.xml "$root"/testing/*/pom.xml "$root"/scripts \
        "$@" -newer "$built" -print -quit)" ]]
}

# run_maven CHECKOUT LOG ARGUMENTS...: without tests. Its output is shown only after a failure.
run_maven()
{
    local -r root="$1" log="$2"
    local account_home options=(-q -B -Dstyle.color=never -DskipTests)
    shift 2
    # Maven keeps its downloads in the home directory of the account, whatever HOME says.
    account_home="${HOME:-}"
    if command -v getent > /dev/null
    then
        account_home="$(getent passwd "$UID" | cut -d: -f6)" || true
    fi
    if [[ ! -w "$account_home" && ! -d "$account_home/.m2" && "${MAVEN_OPTS:-}" != *maven.repo.local* ]]
    then
        options+=("-Dmaven.repo.local=$root/target/repository")
    fi
    if ! (umask 022 && cd "$root" && mvn "${options[@]}" "$@") < /dev/null > "$log" 2>&1
    then
        tail -n 40 "$log" >&2
        fail "the build failed" "The output of Maven is in $log"
    fi
}

# build CHECKOUT HOME MODULES: without checks and tests, which scripts/test runs.
build()
{
    local -r root="$1" target="$2" modules="$3" module="${3%%,*}"
    local -r stamp="$root/$module/target/stamp"
    printf 'perigee: building, because sources are new or changed ...\n' >&2
    find_build_tools
    touch "$stamp"
    # Running servers keep the old jars open; the build must create new files. Older versions kept data there.
    rm -rf "${target:?}"/{.built,bin,lib,perf}
    run_maven "$root" "$root/$module/target/build.log" package -pl "$modules" -am
    mv "$stamp" "$target/.built"
}

# build_if_needed CHECKOUT HOME MODULES SOURCES...: HOME is the distribution in the first module's target directory.
build_if_needed()
{
    local -r root="$1" target="$2" modules="$3" module="${3%%,*}"
    shift 3
    if is_out_of_date "$root" "$target" "$@"
    then
        mkdir -p "$root/$module/target" || fail "cannot build in $root" "Make it writable for this user."
        mkdir -p "$root/dist/target" || fail "cannot build in $root" "Make it writable for this user."
        exec 8> "$root/dist/target/lock" || fail "cannot build in $root" "Make it writable for this user."
        if command -v flock > /dev/null && ! flock --nonblock 8
        then
            printf 'perigee: waiting for the build of another command ...\n' >&2
            flock 8
        fi
        if is_out_of_date "$root" "$target" "$@"
        then
            build "$root" "$target" "$modules"
        fi
        exec 8>&-
    fi
}
