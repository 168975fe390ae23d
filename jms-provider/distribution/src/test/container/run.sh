#!/bin/sh
# Runs a command as a container engine would: as an unprivileged user, on a read-only root with only the given mounts.
# It must be started in a new mount namespace, so that nothing here is visible outside.
#
# usage: run.sh ROOT USER:GROUP[:SUPPLEMENTARY_GROUP] WORKDIR [KIND SOURCE TARGET]... -- [NAME=VALUE]... COMMAND...
# KIND is ro or rw for a bind mount of SOURCE, or tmpfs with SOURCE as its options.
set -eu
root=$1 workdir=$3
IFS=: read -r user group supplementary <<END
$2
END
shift 3

attach() {
    if [ "$1" = tmpfs ] || [ -d "$2" ]; then
        mkdir -p "$root$3"
    else
        mkdir -p "$(dirname "$root$3")"
        touch "$root$3"
    fi
    if [ "$1" = tmpfs ]; then
        mount -t tmpfs -o "$2" tmpfs "$root$3"
    else
        mount --bind -o "$1" "$2" "$root$3"
    fi
}

attach tmpfs mode=0755 /
# This machine's programs and Java stand in for the base image.
for path in /usr /bin /lib /lib64 /etc/alternatives /etc/java* /etc/ssl/certs/java; do
    if [ -L "$path" ]; then
        cp -P "$path" "$root$path"
    elif [ -d "$path" ]; then
        attach ro "$path" "$path"
    fi
done
[ -d "$root$JAVA_HOME" ] || attach ro "$JAVA_HOME" "$JAVA_HOME"
for device in null random urandom; do
    attach rw "/dev/$device" "/dev/$device"
done
mkdir -p "$root/proc" "$root/tmp" "$root/etc"
mount --rbind /proc "$root/proc"
ln -s /proc/self/fd "$root/dev/fd"
printf '%s\n' root:x:0:0::/root:/bin/sh "epona:x:7667:7667::$workdir:/usr/sbin/nologin" >"$root/etc/passwd"
printf 'passwd: files\nhosts: files\n' >"$root/etc/nsswitch.conf"

while [ "$1" != -- ]; do
    attach "$1" "$2" "$3"
    shift 3
done
shift
mount -o remount,ro "$root"
exec chroot "$root" setpriv --reuid "$user" --regid "${group:-$user}" --groups "${supplementary:-${group:-$user}}" --no-new-privs \
    env -i -C "$workdir" PATH=/opt/epona/bin:/usr/bin:/bin JAVA_HOME="$JAVA_HOME" "$@"
