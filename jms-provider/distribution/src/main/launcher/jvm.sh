# shellcheck shell=sh disable=SC2034,SC2154 # the launcher sets cache, common, jars and lib, and reads options
# Locates Java and builds its options. Shared by the launchers of a checkout and of an installation.

case ${lib:-} in
    *:*)
        echo "epona: cannot run from a directory with a colon in its path, since Java splits its class path there: directory=$lib" >&2
        exit 1
        ;;
esac

# Java decodes arguments, variables and file names by the locale, which is ASCII if it is unset or not installed, as is common in
# containers and over SSH. A locale with another encoding stays. On macOS, Java always uses UTF-8, and C.UTF-8 may be missing.
# shellcheck disable=SC3028 # the sh of macOS sets OSTYPE
case ${OSTYPE:-}:${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in darwin*) ;; *:C | *:POSIX | *[Uu][Tt][Ff]*) export LC_ALL=C.UTF-8 ;; esac

# Sets value to $1 without a trailing comment, and without the blanks, carriage return and quotes around it, and expands ~/.
# An env file passes all that on. The broker reads its own variables in the same way.
read_value() {
    value=${1%%[[:space:]]#[[:space:][:alpha:]]*}
    value=${value#"${value%%[![:space:]]*}"}
    value=${value%"${value##*[![:space:]]}"}
    case $value in
        \"*\" | \'*\') value=${value#?} && value=${value%?} ;;
    esac
    case $value in
        \~/*) value=${HOME:-}${value#?} ;;
    esac
}

# Runs the java command $1 without JAVA_HOME. The stub /usr/bin/java of macOS runs $JAVA_HOME/bin/java, which may be the stub again.
query_java() (
    unset JAVA_HOME
    "$@" -version </dev/null 2>&1
)

# Sets java to the home of the Java that the command $1 starts. A stub, or a version manager's shim, is not in that directory.
find_java_home() {
    real=
    [ -r "${1%/bin/java}/release" ] || real=$(query_java "$1" -XshowSettings:properties | sed -n 's/^ *java\.home = //p')
    java=${real:-${1%/bin/java}}
    case $java in /* | '') ;; *) java=$PWD/$java ;; esac
}

# Sets version to the feature version of $java, or to nothing if there is none.
find_java_version() {
    version=
    [ -x "$java/bin/java" ] || return 0
    # Reading the release file is much quicker than starting a JVM.
    if [ -r "$java/release" ]; then
        while read -r line || [ -n "$line" ]; do
            case $line in JAVA_VERSION=\"*) version=${line#*\"} ;; esac
        done <"$java/release"
    else
        version=$(query_java "$java/bin/java" | sed -n 's/.* version "//p')
    fi
    # Java 8 calls itself 1.8.
    version=${version#1.}
    version=${version%%[!0-9]*}
}

# Accepts the Java of the command $1 if it is 25 or later and has the program $2. Sets java; adds a rejected one to found.
use_java() {
    [ -x "$1" ] || return
    find_java_home "$1"
    find_java_version
    [ "${version:-0}" -ge 25 ] && [ -x "$java/bin/$2" ] && return
    case $version:$found in
        :* | *" in $java") ;;
        *) found="${found:+$found, }Java $version in $java" ;;
    esac
    return 1
}

# Finds a Java that has the program $1, in JAVA_HOME or else on the PATH.
find_java() {
    found=
    read_value "${JAVA_HOME:-}"
    [ -n "$value" ] && use_java "$value/bin/java" "$1" && return
    on_path=$(command -v java) || return
    # Following the links saves starting a JVM. Not every readlink has -f, and a shim may depend on the name that it is called by.
    target=$(readlink -f "$on_path" 2>/dev/null) && [ -r "${target%/bin/java}/release" ] && on_path=$target
    use_java "$on_path" "$1"
}

# Sets entry to the path, without a suffix, of the files in $cache that are valid for this Java, this location and these jars.
# The JVM alone would not detect a changed jar of the same size, because every build gives its jars the same timestamp.
find_cache_entry() {
    key=$({
        set -f -- "$java/release" "$common"
        IFS=:
        for jar in $jars; do
            case ${jar##*/} in epona-*) set -- "$@" "$jar" ;; esac
        done
        echo "$java $jars"
        exec cksum "$@" 2>/dev/null
    } | cksum)
    entry=$cache/${key%% *}
}

is_cache_writable() {
    mkdir -p "$cache" 2>/dev/null && [ -w "$cache" ]
}

# Runs train.sh, below the command in the arguments if there is one. The variables are for the real broker and its supervisor.
train() {
    exec env -i "PATH=$PATH" "LC_ALL=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" "$@" \
        sh "${common%/*}/train.sh" "$java" "$common" "$jars" "$cache"
}

# The command --fill-cache. Deletes the files for other Java installations and builds first.
fill_cache() {
    if ! is_cache_writable; then
        echo "epona: cannot write to the cache: directory=$cache" >&2
        exit 1
    fi
    find_cache_entry
    find "$cache/" -maxdepth 1 -name '[0-9]*' ! -name "${entry##*/}.*" -exec rm -f {} +
    train
}

# Succeeds if a training, which needs almost 1 GiB, takes nothing from a broker: a priority does not protect a cgroup's quotas.
has_spare_resources() {
    # The files of a container do not outlast its first process.
    [ "$$" != 1 ] || return
    available=$(sed -n 's/^MemAvailable: *\([0-9]*\).*/\1/p' /proc/meminfo) || true
    [ "${available:-2097152}" -ge 2097152 ] || return
    for group in $(sed -n 's/^0:://p; s|^[0-9]*:memory:|/memory|p' /proc/self/cgroup) /; do
        while :; do
            for file in memory.max memory.high memory.limit_in_bytes; do
                ! read -r limit <"/sys/fs/cgroup$group/$file" || [ "$limit" = max ] || [ "$limit" -ge 4294967296 ] || return
            done
            ! read -r limit _ <"/sys/fs/cgroup$group/cpu.max" || [ "$limit" = max ] || return
            [ -n "$group" ] || break
            group=${group%/*}
        done
    done
} 2>/dev/null

# Starts a training that outlives this command. It waits for a quarter of an hour after another, as the jars of a clone may change
# all the time, and for a day after a failure.
train_in_background() {
    is_cache_writable || return 0
    recent=$(find "$cache/" -maxdepth 1 '(' -name started -mmin -15 -o -name "${entry##*/}.failed" -mtime -1 ')') || return 0
    if [ -z "$recent" ] && has_spare_resources && touch "$cache/started"; then
        (cd / && (train nice -n 19 &)) || true
    fi
} </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-

# Sets options to the file with the JVM options for the command $1. It names the best cache that there is.
find_options() {
    find_cache_entry
    # The JVM rejects a cache if a jar has been written again, even with the same content.
    # shellcheck disable=SC3013 # POSIX has -nt since 2024, and every shell had it before
    if [ -s "$entry.aot" ] && [ -s "$entry.jsa" ] && [ ! "${jars%%:*}" -nt "$entry.aot" ]; then
        :
    elif [ "${1:-}" != perf ]; then
        train_in_background
    elif [ ! -e "$entry.failed" ] && is_cache_writable; then
        # The harness measures a broker that has its cache, on a quiet machine.
        (train) 2>/dev/null || true
    fi
    options=$common
    # With these options, or perhaps those in a file, the JVM would ignore the AOT cache or refuse to start.
    case ${1:-}:" $user_options ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *-XX:AOT*) return ;;
        *-Xshare* | *-XX:Shared* | *-XX:DumpLoaded* | *-XX:ArchiveClasses* | *-XX:VMOptionsFile* | *-XX:Flags* | *[[:space:]]@*) kinds=jsa ;;
        *-agent* | *-javaagent* | *-Xrun* | *-Dcom.sun.management* | *FlightRecord* | *[[:space:]]--*) kinds=jsa ;;
        run:* | perf:*) kinds='jsa aot' ;;
        *) kinds=jsa ;;
    esac
    for kind in $kinds; do
        if [ -r "$entry.$kind" ] && [ -r "$entry.$kind.options" ]; then
            options=$entry.$kind.options
        fi
    done
}

# Succeeds if the command $1 is over before the optimizing compiler could repay its CPU time.
is_brief() {
    case ${1:-} in
        run | send | receive | messages | backup | restore | journal | site | shards | bridge | migrate | demo | perf) return 1 ;;
    esac
}

# Succeeds if the arguments start a broker.
is_broker() {
    [ "${1:-}" = run ] || return 1
    for argument in "$@"; do
        case $argument in
            --pr* | --he* | -h | -V | --vers*) return 1 ;;
        esac
    done
}

# Sets user_options to the JVM options from the environment, and disables globbing for them. In a container, commands inherit
# the broker's EPONA_JAVA_OPTS, but must not take its ports, overwrite its logs and recordings, or reserve its memory.
find_user_options() {
    set -f
    read_value "${EPONA_JAVA_OPTS:-}"
    user_options=$value
    if is_broker "$@"; then
        return
    fi
    user_options=
    ! is_brief "$@" || user_options=-XX:TieredStopAtLevel=1
    for option in $value; do
        case $option in
            -XX:MaxRAM* | -XX:MaxHeapSize=* | -XX:MaxDirectMemorySize=* | -XX:+UseSerialGC | -XX:TieredStopAtLevel=*) ;;
            -XX:* | -Xm[sn]* | -Xlog* | -verbose* | -agent* | -javaagent* | -Xrun* | -Dcom.sun.management.* | @*) continue ;;
        esac
        user_options="$user_options $option"
    done
    read_value "${EPONA_CLI_JAVA_OPTS:-}"
    user_options="$user_options $value"
}
