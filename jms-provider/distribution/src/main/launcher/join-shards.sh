# shellcheck shell=sh
# Adds the shards with the given addresses, in order, to the broker at EPONA_URL. It can be repeated after a failure.
# With users, set SHARD_ADMIN to an administrator's name, and EPONA_PASSWORD.
# It exits with 3 if the shard map has a further address that matches the pattern MANAGED_SHARDS: that shard was not drained.
set -euf

shards() {
    epona shards "$@" ${SHARD_ADMIN:+"--user=$SHARD_ADMIN"}
}

# 4: the map is known, but a shard is unreachable or disagrees.
status=0
report=$(shards status) || status=$?
if [ "$status" != 0 ] && [ "$status" != 4 ]; then
    [ $# = 0 ] || exit "$status"
    echo 'shard map cannot be read, so it is not checked for removed shards' >&2
    exit 0
fi
joined=$(printf '%s\n' "$report" | sed -n 's|^[1-9][0-9]*  *\([^ ]*://[^ ]*\) .*|\1|p' | tr '\n' ' ')

for address in $joined; do
    case " $* " in
        *" $address "*) continue ;;
    esac
    # shellcheck disable=SC2254 # it is a pattern
    case $address in
        ${MANAGED_SHARDS:-})
            echo "shard map names a shard that is no longer deployed; restore the number of shards, and run epona shards drain before you lower it: address=$address" >&2
            exit 3
            ;;
    esac
done

# Adding a shard again would wait for any move in progress. It also completes an interrupted add, after which shards disagree.
[ "$status" = 0 ] || joined=
for address; do
    case " $joined" in
        *" $address "*) echo "shard has joined already: address=$address" ;;
        *) shards add "$address" ;;
    esac
done
