# shellcheck shell=sh
# Makes the JVM's caches from training runs, unless usable ones exist. The launcher starts this script.
# - aot: the broker's ahead-of-time cache, with linked classes and method profiles
# - jsa: a class data sharing (CDS) archive. A command starts sooner with it: Java 25 loads all classes of an AOT cache at once,
#   and leaves out those of picocli, whose class files are too old. It also works with agents.
# Arguments: the home of Java, the file with the JVM options, the class path, and the cache directory.
set -eu
java=$1 common=$2 jars=$3 cache=$4
# shellcheck source=SCRIPTDIR/jvm.sh
. "${0%/*}/jvm.sh"

lock=$cache/lock
work=
child=

clean_up() {
    [ -z "$child" ] || { kill -KILL "$child" && wait "$child"; } 2>/dev/null || true
    rm -rf "$work"
    [ "$(readlink "$lock")" != "$$" ] || rm -f "$lock"
}

# The lock is a symbolic link to its owner's pid. No training takes half an hour, so by then that pid is another process's.
acquire_lock() {
    until ln -s "$$" "$lock" 2>/dev/null; do
        owner=$(readlink "$lock") || { ln -s "$$" "$lock" && break; } || return
        if [ "$owner" != "$$" ] && kill -0 "$owner" 2>/dev/null && [ -z "$(find "$lock" -mmin +30)" ]; then
            sleep 1
        else
            rm -f "$lock" || return
        fi
    done
}

# Runs a JVM that writes only to the working directory. The shell handles a signal at once only while it is in "wait".
# Cached machine code would crash on a CPU with fewer features than the one that has built an image.
run_java() {
    "$java/bin/java" "@$common" -Xmx512m -XX:+PerfDisableSharedMem -XX:-AOTAdapterCaching \
        "-Djava.io.tmpdir=$work" "-Daeron.dir=$work/aeron" -cp "$jars" "$@" </dev/null >>log 2>&1 &
    child=$!
    status=0
    wait "$child" || status=$?
    child=
    return "$status"
}

# The training needs 400 MB of a disk that may also have the journal.
has_room() {
    df -Pk . | { read -r _ && read -r _ _ _ free _ && [ "$free" -ge 1048576 ]; } && return
    echo "less than 1 GiB of disk space is free" >>log
    return 1
}

make_jsa() {
    run_java -XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=list io.epona.server.cli.TrainingRun classes "$work/classes" \
        && run_java -Xshare:dump -XX:SharedClassListFile=list -XX:SharedArchiveFile=jsa
}

make_aot() {
    run_java -XX:AOTMode=record -XX:AOTConfiguration=recording io.epona.server.cli.TrainingRun profiles "$work/profiles" \
        && run_java -XX:AOTMode=create -XX:AOTConfiguration=recording -XX:AOTCache=aot
}

# Provides the cache of the kind $1, and an options file that names it with the option $2. With $3, a JVM fails without it.
provide() {
    file=$entry.$1
    if [ -s "$file.options" ] && run_java "$3" "$2=$file" -version; then
        # The launcher asks again while a jar is newer.
        touch "$file"
        return
    fi
    if ! has_room || ! "make_$1"; then
        mv -f log "$entry.failed"
        echo "epona: the training run has failed: log=$entry.failed" >&2
        exit 1
    fi
    # The JVM would run the cached classes in place of those in a jar that has been replaced meanwhile.
    find_cache_entry
    [ "$file" = "$entry.$1" ] || exit 1
    {
        cat "$common"
        printf '"%s"\n' '-Xlog:aot*=off,cds*=off' "$2=$file" | sed 's/\\/\\\\/g'
    } >options
    sync "$1" options
    mv -f options "$file.options"
    mv -f "$1" "$file"
}

trap clean_up EXIT
trap 'exit 1' HUP INT TERM
acquire_lock
touch "$cache/started"
# What a training has left that got SIGKILL.
rm -rf "$cache"/training.*
work=$(mktemp -d "$cache/training.XXXXXX")
cd "$work"
# If memory runs out, Linux is to kill the training, and not a broker.
{ echo 1000 >/proc/$$/oom_score_adj; } 2>/dev/null || true

find_cache_entry
provide jsa -XX:SharedArchiveFile -Xshare:on
provide aot -XX:AOTCache -XX:AOTMode=on
rm -f "$entry.failed"
