#!/bin/sh
# Mounts a copy of this machine's files at $1/root, and keeps it until standard input ends. Changes stay in memory.
# It must be process 1 of new mount, network and process namespaces, so that nothing here is visible outside.
#
# usage: boot.sh LAYER ARCHIVE PACKAGE   a Debian machine whose user "tester" has these two files
#        boot.sh LAYER UPPER             a clone of the machine with these changes
set -eu
[ $$ = 1 ] || { echo "needs namespaces of its own" >&2; exit 1; }
here=$(dirname "$0") layer=$1 root=$1/root

mount -t tmpfs layer "$layer"
mkdir "$layer/upper" "$layer/work" "$root"
[ $# = 3 ] || cp -a "$2/." "$layer/upper"
mount -t overlay root -o "lowerdir=/,upperdir=$layer/upper,workdir=$layer/work" "$root"
mount -t proc proc "$root/proc"
for path in /dev /run /tmp; do
    mount -t tmpfs -o mode=755 tmpfs "$root$path"
done
mkdir -p "$root/dev/shm" "$root/run/systemd/system"
chmod 1777 "$root/tmp" "$root/dev/shm"
for device in null zero random urandom; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
done
ln -s /proc/self/fd "$root/dev/fd"
ip link set lo up

if [ $# = 3 ]; then
    chroot "$root" sh -ec '
        # Not an image build, where packages start no services. And no other Epona.
        rm -rf /usr/sbin/policy-rc.d /usr/bin/systemctl /usr/bin/sudo /etc/epona /var/lib/epona /backups
        groupadd --gid 47667 tester
        useradd --create-home --uid 47667 --gid tester tester
        chmod 700 /home/tester
        # apt needs no repository here, asks nothing, and takes the same version for an upgrade.
        printf "%s;\n" "Dir::Etc::SourceList /dev/null" "Dir::Etc::SourceParts /dev/null" \
            "APT::Get::Assume-Yes true" "APT::Get::ReInstall true" "DPkg::Use-Pty false" >/etc/apt/apt.conf.d/99test'
    install -m 755 "$here/systemctl" "$here/sudo" "$root/usr/bin"
    install -m 644 "$2" "$3" "$root/home/tester"
fi
echo up
# Not exec: this shell reaps the orphans.
cat >/dev/null
exit 0
