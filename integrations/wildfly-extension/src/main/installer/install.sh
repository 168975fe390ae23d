#!/bin/sh
# Makes Epona the JMS provider of a WildFly that is not running. Can be run again, also to upgrade.
set -eu
unset CDPATH

usage() {
    cat <<'END'
Usage: install.sh [OPTIONS] WILDFLY_HOME
  --url URL       the broker's connection URI (default: as configured before, or epona://127.0.0.1:7667)
  --config FILE   the server's configuration file (default: standalone.xml)
  --adapter FILE  the resource adapter (default: epona-ra-VERSION.rar of this archive)
  --appclient     set up the application client container instead of the server
JBOSS_BASE_DIR names the server's directory, if it is not WILDFLY_HOME/standalone.
END
}

fail() {
    echo "install.sh: $1" >&2
    exit "${2:-1}"
}

install_extension() {
    module=$home/modules/io/epona/wildfly/main
    mkdir -p "$module"
    cp "$here/module.xml" "$module"
    cp "$here"/epona-wildfly*.jar "$module/epona-wildfly.jar"
}

install_server() {
    base=${JBOSS_BASE_DIR:-$home/standalone}
    [ -f "$base/configuration/$config" ] || fail "no such configuration: name one with --config: file=$base/configuration/$config"
    install_extension
    {
        echo "embed-server --server-config=$config"
        cat "$here/install.cli"
        if [ -n "$url" ]; then
            printf '%s\n' 'if (outcome == success) of $adapter/config-properties=url:read-resource' \
                '$adapter/config-properties=url:remove' 'end-if' \
                "\$adapter/config-properties=url:add(value=\"\${epona.url:$url}\")"
        fi
    } >"$work/install.cli"
    # Without input, a prompt fails instead of waiting unseen.
    JBOSS_HOME=$home "$home/bin/jboss-cli.sh" "-Djboss.server.base.dir=$base" --file="$work/install.cli" </dev/null >"$work/log" 2>&1 || {
        tail -n 20 "$work/log" >&2
        fail "WildFly rejected the configuration: file=$base/configuration/$config"
    }
    mkdir -p "$base/deployments"
    cp "$adapter" "$base/deployments/epona.rar"
    echo "Epona is the JMS provider of $base/configuration/$config"
}

# The container cannot deploy an adapter, so it gets the client as a module, and the client's JNDI context.
install_appclient() {
    command -v unzip >/dev/null || fail "--appclient needs unzip: for example, apt install unzip"
    install_extension
    client=$home/modules/io/epona/client/main
    rm -rf "$client"
    mkdir -p "$client"
    unzip -q "$adapter" '*.jar' -d "$client"
    {
        echo '<module xmlns="urn:jboss:module:1.9" name="io.epona.client"><resources>'
        for jar in "$client"/*.jar; do echo "<resource-root path=\"${jar##*/}\"/>"; done
        echo '</resources><dependencies>'
        printf '<module name="%s"/>\n' java.se jdk.management jdk.unsupported javax.jms.api javax.resource.api
        echo '</dependencies></module>'
    } >"$client/module.xml"
    target=$home/appclient/configuration/appclient-epona.xml
    if [ -e "$target" ]; then
        echo "Upgraded the client, and kept $target"
        return
    fi
    escaped=$(printf %s "${url:-epona://127.0.0.1:7667}" | sed 's/&/\\\&amp;/g')
    sed "s|@URL@|$escaped|" "$here/appclient-bindings.xml" >"$work/bindings.xml"
    sed -e 's|<extensions>|&<extension module="io.epona.wildfly"/>|' \
        -e 's|<default-bindings |&jms-connection-factory="java:/jms/epona" |' \
        -e 's|</profile>|<subsystem xmlns="urn:io.epona:wildfly:1.0"/>&|' \
        -e "/domain:naming:.*\/>/{s|/>|>|;r $work/bindings.xml" -e '}' \
        "$home/appclient/configuration/appclient.xml" >"$target"
    echo "Epona is the JMS provider of $target"
}

here=$(cd "$(dirname "$0")" && pwd)
url= home= config=standalone.xml action=install_server
for adapter in "$here"/../epona-ra-[0-9]*.rar; do :; done
while [ $# -gt 0 ]; do
    case $1 in
        --url | --config | --adapter)
            [ $# -gt 1 ] || fail "option needs a value: option=$1" 2
            case $1 in
                --url) url=$2 ;;
                --config) config=$2 ;;
                --adapter) adapter=$2 ;;
            esac
            shift
            ;;
        --appclient) action=install_appclient ;;
        -h | --help) usage && exit ;;
        -*) fail "unknown option: see --help: option=$1" 2 ;;
        *) home=$1 ;;
    esac
    shift
done
[ -n "$home" ] || { usage >&2 && exit 2; }
[ -x "$home/bin/jboss-cli.sh" ] || fail "not a WildFly: name the directory that has bin/jboss-cli.sh: directory=$home" 2
for api in "$home"/modules/system/layers/base/javax/resource/api/main/*.jar; do
    [ ! -f "$api" ] || fail "this is a Java EE 8 server (javax.*): deploy epona-ra-javax as docs/guide/servers.md says: directory=$home" 2
done
[ -f "$adapter" ] || fail "resource adapter not found: name it with --adapter: file=$adapter" 2
case $url in
    '' | epona://?* | epona+tls://?*) ;;
    *) fail "--url must begin with epona:// or epona+tls://, as in epona://broker1:7667" 2 ;;
esac
home=$(cd "$home" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
$action
