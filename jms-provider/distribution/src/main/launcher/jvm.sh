# shellcheck shell=sh disable=SC2154 # common, jars and lib are set by the launcher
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

# Prints the home of the Java that the command $1 starts. A stub, or a version manager's shim, is not in that directory.
java_home() {
    real=
    [ -r "${1%/bin/java}/release" ] || real=$(query_java "$1" -XshowSettings:properties | sed -n 's/^ *java\.home = //p')
    printf '%s\n' "${real:-${1%/bin/java}}"
}

# Prints the feature version of the Java in directory $1, or nothing if there is none.
java_version() {
    [ -n "$1" ] && [ -x "$1/bin/java" ] || return 0
    # Reading the release file is much quicker than starting a JVM. Java 8 calls itself 1.8.
    if [ -r "$1/release" ]; then
        sed -n 's/^JAVA_VERSION="\(1\.\)\{0,1\}\([0-9]*\).*/\2/p' "$1/release"
    else
        query_java "$1/bin/java" | sed -n 's/.* version "\(1\.\)\{0,1\}\([0-9]*\).*/\2/p'
    fi
}

# Accepts the Java of the command $1 if it is 25 or later and has the program $2. Sets java; adds a rejected one to found.
use_java() {
    [ -x "$1" ] || return
    java=$(java_home "$1")
    version=$(java_version "$java")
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

# Writes the file $options: the options in $common, and a class data sharing (CDS) archive of the classes that a training run loads.
prepare() {
    mkdir -p "$1" 2>/dev/null && trial=$(mktemp -d "$1/trial.XXXXXX" 2>/dev/null) || return 0
    cat "$common" >"$trial/options"
    if "$java/bin/java" "@$common" "-XX:DumpLoadedClassList=$trial/classes" -cp "$jars" \
        io.epona.server.cli.CdsTrainingRun "$trial/data" </dev/null >"$trial/log" 2>&1; then
        # The broker does not need the JMS client's classes.
        grep -v io/epona/jms/ "$trial/classes" >"$trial/kept"
        if "$java/bin/java" "@$common" -Xshare:dump "-XX:SharedClassListFile=$trial/kept" \
            "-XX:SharedArchiveFile=$trial/archive" -cp "$jars" </dev/null >>"$trial/log" 2>&1; then
            mv -f "$trial/archive" "$archive"
            printf '"%s"\n' -Xlog:cds=off "-XX:SharedArchiveFile=$archive" >>"$trial/options"
        fi
    fi
    mv -f "$trial/options" "$options"
    rm -rf "$trial"
}

# Sets options to the options file for this Java. The file $common has the options for every Java, and jars is the class path,
# mostly from the directory $lib. The directory $1 caches the generated files if it is writable.
find_options() {
    # The cache is valid only for this Java, this location and these jars. The JVM alone would not detect a changed jar of the
    # same size, because every build gives its jars the same timestamp.
    key=$({ cat "$java/release" 2>/dev/null || true; echo "$java $jars"; cksum "$common" "$lib"/epona-*; } | cksum | cut -d ' ' -f 1)
    options=$1/$key.options
    archive=$1/$key.jsa
    [ -f "$options" ] || prepare "$1"
    [ -f "$options" ] || options=$common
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
