# shellcheck shell=bash
# Starts a pod's broker. After a start that never became ready, it falls back to the settings of the last one that did.
# A StatefulSet gives a recreated pod the new revision even while another pod fails on it, which would cost the quorum.
#
# usage: start.sh LAYOUT SECRET_VARIABLES [OPTION]...
# Settings are used only with the LAYOUT that they were saved with. The variables in SECRET_VARIABLES are never saved.
# This is part of the container's command, in which Kubernetes rewrites two dollar signs in a row.
set -eu
layout=$1 secrets=" $2 "
shift 2
config=/etc/epona/config/epona.properties
saved=/var/lib/epona/last-ready-settings
# This outlives the container, but not the pod. ready.sh reads it.
state=/tmp/epona-start

# Shard 0 must serve until it has joined if it has data from before the release had shards. On an empty volume, it is either new or has
# lost its data, and must not pose as the whole deployment.
if [ -n "${SECOND_SHARD:-}" ]; then
    [ -e "$EPONA_DATA" ] || touch /var/lib/epona/shard-required
    [ ! -e /var/lib/epona/shard-required ] || export EPONA_SHARD_REQUIRED=true
fi

names=()
for name in "${!EPONA_@}"; do
    [[ $secrets == *" $name "* ]] || names+=("$name")
done

print_settings() {
    printf '# %s\n' "$layout"
    printf 'config_text=%q\n' "$(<"$config")"
    for name in "${names[@]}"; do
        printf 'export %s=%q\n' "$name" "${!name}"
    done
}

can_fall_back() {
    [ -r "$saved" ] && [ "$(head -n 1 "$saved")" = "# $layout" ] && [ "$(<"$saved")" != "$(print_settings)" ]
}

mkdir -p -m 700 "$state"
rm -f "$state/fallback.properties"
# A fallback that ends is followed by another attempt with the new settings, since their cause of failure may have gone.
if [ -e "$state/pending" ] && can_fall_back; then
    rm "$state/pending"
    echo "epona: the new settings have failed, so this pod uses its last working ones and stays unready: saved=$saved" >&2
    unset "${names[@]}"
    # shellcheck source=/dev/null
    . "$saved"
    config=$state/fallback.properties
    # shellcheck disable=SC2154 # from the saved file
    printf '%s\n' "$config_text" >"$config"
else
    print_settings >"$state/pending"
fi
exec epona run "--config=$config" "$@"
