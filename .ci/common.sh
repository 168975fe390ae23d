# shellcheck shell=bash
# The functions that the scripts of .ci share. They source it in the project's root.

scratch=$(mktemp -d) || exit 1
trap 'rm -rf "$scratch"' EXIT

# Installs those of these Debian packages that are missing. It needs root, and installs nothing where systemd runs, since that would
# start the packages' services.
install_debian() {
    [ "$(id -u)" = 0 ] && [ ! -d /run/systemd/system ] && command -v apt-get >/dev/null || return 0
    local package missing=
    for package; do
        [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing="$missing $package"
    done
    [ -n "$missing" ] || return 0
    # The tests of LDAP logins start their own server. Without a configuration, the package starts none.
    echo 'slapd slapd/no_configuration boolean true' | debconf-set-selections
    DEBIAN_FRONTEND=noninteractive timeout 600 sh -c "apt-get update && apt-get install -y --no-install-recommends $missing" \
        </dev/null >/dev/null 2>&1 || echo "WARNING: tests need these packages, which cannot be installed:$missing"
}

# Puts these conda-forge packages on the PATH for this run, if micromamba is installed.
install_conda() {
    command -v micromamba >/dev/null || return 0
    local prefix=$scratch/${1%%[>=]*}
    timeout 300 micromamba create -y -p "$prefix" -c conda-forge "$@" </dev/null >/dev/null 2>&1 ||
        echo "WARNING: tests need these packages, which cannot be installed: $*"
    PATH=$PATH:$prefix/bin
}

install_node() {
    command -v node >/dev/null || install_conda 'nodejs>=26'
}

# Installs the programs that docs/internals/testing.md lists.
install_programs() {
    install_debian chromium nginx-light prometheus nftables iproute2 curl postgresql slapd python3-qpid-proton python3-stomp ruby-stomp libnet-stomp-perl
    install_debian mkdocs mkdocs-material
    install_node
    { command -v helm && command -v docker-compose; } >/dev/null || install_conda kubernetes-helm docker-compose
}

# Builds $scratch/$1.tar, a root file system of the Debian release $2 with the packages $3. It has no package sources, since the
# tests give it no network.
build_debian_root() {
    [ "$(id -u)" = 0 ] && command -v mmdebstrap >/dev/null || return 0
    # shellcheck disable=SC2016 # for the hook's shell
    timeout 900 mmdebstrap --variant=minbase --include="$3" --customize-hook=': >"$1/etc/apt/sources.list"; : >"$1/etc/resolv.conf"' \
        "$2" "$scratch/$1.tar" </dev/null >/dev/null 2>&1 && return
    rm -f "$scratch/$1.tar"
    echo "WARNING: tests need a root file system of Debian $2, which cannot be built"
}

# Installs what the part "containers" or "packages" of .ci/full runs on.
install_engines() {
    install_debian podman runc netavark aardvark-dns catatonit iptables openssl mmdebstrap debian-archive-keyring
    if [ "$1" = packages ]; then
        # The default Java is too old for Epona.
        build_debian_root machine trixie systemd,systemd-sysv,dbus,sudo,default-jre-headless,openjdk-25-jre-headless,adduser,curl,iproute2
    else
        # The release that the Containerfile starts from.
        build_debian_root base-image trixie openjdk-25-jre-headless
        command -v kube-apiserver >/dev/null || install_conda kubernetes-server kubernetes-client etcd
    fi
}

# Installs what the part "power-loss" of .ci/full builds its disks with.
install_disk_tools() {
    install_debian gcc libc6-dev libfuse3-dev mount e2fsprogs xfsprogs
}

# Prints the home of a JDK 17, the oldest that Epona's clients run on. Fails if there is none.
find_java17() {
    local jdk
    [ -n "${JAVA17_HOME:-}" ] || install_debian openjdk-17-jdk-headless >&2
    for jdk in "${JAVA17_HOME:-}" /usr/lib/jvm/*-17-*; do
        if [ -n "$jdk" ] && [ -x "$jdk/bin/javac" ]; then
            echo "$jdk"
            return
        fi
    done
    echo 'no JDK 17 was found; set JAVA17_HOME' >&2
    return 1
}

# Builds the previous release out of the reach of mvn clean. Prints the value for -Depona.upgradeFrom.
build_release() {
    .ci/build-release "$(mktemp -d "$scratch/release.XXXXXX")"
    case $? in
        0) ;;
        3) echo 'WARNING: the earlier build is not in the Git history, so the tests that need it are skipped' >&2 ;;
        *) echo 'the earlier build cannot be built' >&2 && return 1 ;;
    esac
}

# Runs Maven without its summary, which a failed build would not reach. A caller may set only_module.
maven() {
    mvn -ntp -pl "${only_module:-!tests/test-summary}" "$@" </dev/null
}

now() {
    date -u +%Y-%m-%dT%H:%M:%SZ
}

# Prints the summary of the tests since a time, for these tiers. Fails if a test has failed or none has run.
summarize() {
    local summary
    summary=$(java -cp tests/test-support/target/classes io.epona.testing.TestSummary . "$1" --tiers="$2") || return 1
    if grep -q '^skipped: ' <<<"$summary"; then
        echo 'WARNING: tests were skipped; the summary names each with its reason'
    fi
    echo "${summary:-no test has run}"
    grep -q '^[1-9][0-9]* passed, 0 failed' <<<"$summary"
}
