#!/bin/sh
# Makes namespaces and a cgroup in which Podman and other servers can run, and keeps them until standard input ends.
# They have no route to the outside, and all changes to /etc, /run and Podman's storage stay in memory.
# Prints the directory of the cgroup when they are ready.
set -eu

if [ $$ != 1 ]; then
    # Below the present cgroup, whose limits still apply. The second level has no controllers, so nothing inside can set a limit.
    cgroup=$(findmnt -fn -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/epona-test-$$
    mkdir -p "$cgroup/host"
    trap 'find "$cgroup" -depth -type d -delete' EXIT
    sh -ec 'echo $$ >"$1/cgroup.procs"
        exec unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc sh "$0" "$1"' "$0" "$cgroup/host"
    exit
fi

mount -t tmpfs -o mode=755 run /run
mount -t tmpfs shm /dev/shm
mount -t tmpfs tmp /var/tmp
mkdir -p /run/etc/upper /run/etc/work /run/lock /run/home /var/lib/containers
mount -t tmpfs containers /var/lib/containers
mount -t overlay etc -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work /etc
umount -R /sys/fs/cgroup
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup /sys/fs/cgroup

ip link set lo up
# Nothing listens there. Podman would replace a name server on 127.0.0.1 with public ones.
ip address add 192.0.2.53/32 dev lo
rm -rf /etc/resolv.conf /etc/hosts /etc/containers/containers.conf.d
echo 'nameserver 192.0.2.53' >/etc/resolv.conf
echo "127.0.0.1 localhost $(uname -n)" >/etc/hosts

mkdir -p /etc/containers/containers.conf.d
cat >/etc/containers/storage.conf <<END
[storage]
driver = "overlay"
graphroot = "/run/podman-images"
runroot = "/run/podman-state"
END
cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
pids_limit = 0
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
pull_policy = "never"
compat_api_enforce_docker_hub = false
[network]
network_backend = "netavark"
END

echo "$1"
# Not exec: this shell reaps the orphans.
cat >/dev/null
exit 0
