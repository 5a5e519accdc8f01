# shellcheck shell=bash
# shellcheck disable=SC2034 # other scripts use the variables
# Sourced by the other scripts: finds Java, merges JVM options, and on Debian installs packages for a build.
# Sets JAVA (the command), JAVA_HOME_USED and JAVA_RELEASE (such as 25.0.3).

readonly JAVA_FLOOR=25
readonly ENVIRONMENT_UNFIT=5

# The launcher runs with the bash 3.2 of macOS. Before 4.4, an empty array counts as unset.
(( BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 404 )) || set +u

fail()
{
    printf 'error PG-0008: %s\n' "$1" >&2
    shift
    if [[ $# -gt 0 ]]
    then
        printf '  %s\n' "$@" >&2
    fi
    exit "$ENVIRONMENT_UNFIT"
}

# Java decodes arguments in the encoding of the locale, so it must be UTF-8. Errors of the operating system must be in
# English, because the code compares them. LC_ALL would override both, and is therefore replaced.
settle_locale()
{
    local -r wanted="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}"
    if [[ -n "${LC_ALL:-}" ]]
    then
        export LANG="$LC_ALL" LC_CTYPE="$LC_ALL"
        unset LC_ALL
    fi
    if [[ "$wanted" != *[uU][tT][fF]*8* ]]
    then
        export LC_CTYPE=C.UTF-8
    fi
    export LC_MESSAGES=C
}

# Installs Debian packages as root; otherwise names the missing ones.
install_or_name()
{
    local -r what="$1"
    shift
    if [[ "$(id -u)" == 0 ]] && command -v apt-get > /dev/null
    then
        printf 'installing %s: apt-get install %s\n' "$what" "$*" >&2
        {
            apt-get -q update
            DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends "$@"
        } < /dev/null >&2 || fail "$what could not be installed" "Install it by hand: $*"
    elif command -v apt-get > /dev/null
    then
        fail "$what is missing" "Install it: sudo apt-get install $*"
    else
        fail "$what is missing" "Install it, then set JAVA_HOME or PATH."
    fi
}

# Debian 13 is the first with that package.
install_jdk()
{
    install_or_name "a JDK $JAVA_FLOOR" "openjdk-$JAVA_FLOOR-jdk-headless"
}

# Reads the version from the release file of a JDK, because a start of the JVM is slow.
java_release()
{
    local line
    if [[ -r "$1/release" ]]
    then
        while IFS= read -r line
        do
            if [[ "$line" == JAVA_VERSION=* ]]
            then
                line="${line#JAVA_VERSION=}"
                printf '%s' "${line//\"/}"
                return 0
            fi
        done < "$1/release"
    fi
    line="$("$1/bin/java" -version 2>&1 < /dev/null)" || return 1
    local -r pattern='version "([^"]+)"'
    [[ "$line" =~ $pattern ]] && printf '%s' "${BASH_REMATCH[1]}"
}

find_java()
{
    local home
    if [[ -n "${JAVA_HOME:-}" ]]
    then
        home="$JAVA_HOME"
        [[ -x "$home/bin/java" ]] || fail "JAVA_HOME names no Java: $home" "Unset it, or point it to a JDK 25 or newer."
    else
        if ! command -v java > /dev/null
        then
            install_jdk
        fi
        home="$(readlink -f "$(command -v java)")"
        home="${home%/bin/java}"
        # On macOS, /usr/bin/java only forwards to a JDK.
        if [[ "$home" == /usr && -x /usr/libexec/java_home ]]
        then
            home="$(/usr/libexec/java_home)" || fail "Java $JAVA_FLOOR is missing" "Install it, then set JAVA_HOME."
        fi
    fi

    JAVA_RELEASE="$(java_release "$home")" || fail "the Java in $home does not start"
    if [[ "${JAVA_RELEASE%%[!0-9]*}" -lt "$JAVA_FLOOR" ]]
    then
        fail "Java $JAVA_RELEASE in $home is too old" "Perigee needs Java $JAVA_FLOOR or newer: set JAVA_HOME."
    fi
    JAVA="$home/bin/java"
    JAVA_HOME_USED="$home"
}

# options_in DEPTH TEXT: adds the JVM options of a text, and of the files that they name, to given_options.
options_in()
{
    local words word file
    read -r -d '' -a words <<< "${2//[\"\'$'\r']/}" || true
    for word in "${words[@]}"
    do
        case "$word" in
            @*) file="${word#@}" ;;
            -XX:VMOptionsFile=*) file="${word#*=}" ;;
            *) file="" given_options+=("$word") ;;
        esac
        if [[ "$1" -lt 2 && -f "$file" && -r "$file" ]]
        then
            options_in $(($1 + 1)) "$(head -c 65536 < "$file" | LC_ALL=C tr -d '\0' | LC_ALL=C sed 's/#.*//')"
        fi
    done
}

# Sets given_options to all JVM options of the user, the weakest first; user_flags to those for the command line; and
# given_collector to the chosen collector, if there is one.
read_jvm_options()
{
    local option
    given_options=()
    given_collector=""
    read -r -d '' -a user_flags <<< "${PERIGEE_JVM_OPTS:-}" || true
    options_in 0 "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${PERIGEE_JVM_OPTS:-} ${_JAVA_OPTIONS:-}"
    for option in "${given_options[@]}"
    do
        if [[ "$option" =~ ^-XX:\+(Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC)$ ]]
        then
            # The JVM does not start with two collectors, so the later one replaces the earlier one.
            [[ -z "$given_collector" ]] || user_flags+=("-XX:-$given_collector" "$option")
            given_collector="${BASH_REMATCH[1]}"
        fi
    done
}

# is_given PATTERN: whether an option of the user starts with a regular expression.
is_given()
{
    local -r pattern=" ($1)"
    [[ " ${given_options[*]} " =~ $pattern ]]
}

# is_replaced FLAG: whether an option of the user takes the place of a default.
is_replaced()
{
    case "$1" in
        -Xmx*) is_given '-Xmx|-XX:Max(HeapSize|RAMPercentage|RAMFraction)=' ;;
        # An initial size would also raise a maximum that is given as a share of the memory.
        -Xms*) is_given '-Xms|-XX:(Initial|Min)HeapSize=|-XX:(Initial|Max)RAM(Percentage|Fraction)=' ;;
        -XX:MaxNewSize=*) is_given '-Xmn|-XX:(MaxNewSize|NewSize|NewRatio)=' ;;
        -XX:+Use*GC) [[ -n "$given_collector" ]] || is_given "-XX:-${1:5} |-XX:[+]AggressiveHeap " ;;
        -XX:+Unlock*) false ;;
        -XX:[+-]*) is_given "-XX:[+-]${1:5} " ;;
        -XX:*) is_given "${1%%=*}=" ;;
        *) false ;;
    esac
}

# heap_bytes PATTERN FLAGS...: the size in the last flag that starts with the pattern, or 0.
heap_bytes()
{
    local -r pattern="^($1)([0-9]+)([kK]?)([mM]?)([gG]?)([tT]?)$"
    local flag bytes=0
    for flag in "${@:2}"
    do
        if [[ "$flag" =~ $pattern ]]
        then
            bytes=$((10#${BASH_REMATCH[2]} << 10 * ${#BASH_REMATCH[3]} + 20 * ${#BASH_REMATCH[4]} +
                30 * ${#BASH_REMATCH[5]} + 40 * ${#BASH_REMATCH[6]}))
        fi
    done
    printf '%s' "$bytes"
}

# Sets memory_limit to the lowest limit of this process's cgroup and its parents in bytes, or to 0 without one. A
# container may have its own cgroup mounted as the root.
read_memory_limit()
{
    local controllers path mount file limit
    memory_limit=0
    [[ -r /proc/self/cgroup ]] || return 0
    while IFS=: read -r _ controllers path
    do
        case ",$controllers," in
            ,,) mount=/sys/fs/cgroup file=memory.max ;;
            *,memory,*) mount=/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
            *) continue ;;
        esac
        path="/${path#/}/"
        while [[ -n "$path" ]]
        do
            path="${path%/*}"
            limit=""
            read -r limit 2> /dev/null < "$mount$path/$file" || true
            # Without a limit, version 2 has "max", and version 1 a number of 19 digits.
            if [[ "$limit" =~ ^[1-9][0-9]{0,17}$ ]] && (( memory_limit == 0 || limit < memory_limit ))
            then
                memory_limit="$limit"
            fi
        done
    done < /proc/self/cgroup
}

# Prints the largest heap in MiB that leaves 512 MiB of the memory limit to the rest of a process, or half of a lower
# limit than 1 GiB.
heap_room_mib()
{
    local -r limit_mib=$((memory_limit >> 20))
    printf '%s' $((limit_mib < 1024 ? limit_mib / 2 : limit_mib - 512))
}

# fit_heap DEFAULTS...: sets fitted_flags to the defaults, with heap sizes that the memory limit has room for.
fit_heap()
{
    local flag room_mib
    fitted_flags=("$@")
    (( memory_limit > 0 )) || return 0
    room_mib="$(heap_room_mib)"
    fitted_flags=()
    for flag
    do
        if [[ "$flag" == -Xm[sx]* ]] && (( $(heap_bytes '-Xm[sx]' "$flag") > room_mib << 20 ))
        then
            flag="${flag:0:4}${room_mib}m"
        fi
        fitted_flags+=("$flag")
    done
}

# Prints the maximum heap after merge_jvm_options, or 0 if the JVM chooses it. A size overrides a percentage.
max_heap_bytes()
{
    local -r pattern='.* -XX:MaxRAMPercentage=([0-9]{1,3})[. ]'
    local bytes
    bytes="$(heap_bytes '-Xmx|-XX:MaxHeapSize=' "${jvm_flags[@]}" "${given_options[@]}")"
    if [[ "$bytes" == 0 && " ${given_options[*]} " =~ $pattern ]]
    then
        bytes=$((memory_limit * 10#${BASH_REMATCH[1]} / 100))
    fi
    printf '%s' "$bytes"
}

# merge_jvm_options DEFAULTS...: sets jvm_flags for the command line, after read_jvm_options. The command line overrides
# two of the JVM's variables, so replaced defaults are left out.
merge_jvm_options()
{
    local flag initial maximum
    # The JVM does not start with an initial heap above the maximum, so the size that a user sets moves the other one.
    initial="$(heap_bytes '-Xms|-XX:InitialHeapSize=|-XX:MinHeapSize=' "$@" "${given_options[@]}")"
    maximum="$(heap_bytes '-Xmx|-XX:MaxHeapSize=' "$@" "${given_options[@]}")"
    if (( maximum > 0 && initial > maximum ))
    then
        set -- "$@" "-Xms$maximum" "-Xmx$initial"
    fi
    jvm_flags=()
    for flag
    do
        is_replaced "$flag" || jvm_flags+=("$flag")
    done
    jvm_flags+=("${user_flags[@]}")
}

# A build also needs a compiler and Maven.
find_build_tools()
{
    find_java
    if [[ ! -x "$JAVA_HOME_USED/bin/javac" ]]
    then
        [[ -z "${JAVA_HOME:-}" ]] || fail "no javac in $JAVA_HOME" "Point JAVA_HOME to a JDK, not to a JRE."
        install_jdk
        find_java
    fi
    # Debian's Maven is too old. The build itself checks the version.
    command -v mvn > /dev/null || fail "Maven is missing" "Install Apache Maven 3.10 or newer, and put mvn on the PATH."
    export JAVA_HOME="$JAVA_HOME_USED"
    # A collector in the JVM's variables replaces that of .mvn/jvm.config.
    if (PERIGEE_JVM_OPTS="" read_jvm_options; [[ "${given_collector:-UseSerialGC}" != UseSerialGC ]])
    then
        export MAVEN_OPTS="-XX:-UseSerialGC ${MAVEN_OPTS:-}"
    fi
}
