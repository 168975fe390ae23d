# shellcheck shell=sh
# Adds the shards with the given addresses, in order, to the broker at EPONA_URL. It can be repeated after a failure.
# With users, set SHARD_ADMIN to an administrator's name, and EPONA_PASSWORD.
set -eu

shards() {
    epona shards "$@" ${SHARD_ADMIN:+"--user=$SHARD_ADMIN"}
}

# Adding a shard again would wait for any move in progress.
joined=$(shards status) || joined=
for address; do
    case $joined in
        *" $address "*) echo "shard has joined already: address=$address" ;;
        *) shards add "$address" ;;
    esac
done
