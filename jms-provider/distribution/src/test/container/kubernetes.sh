# shellcheck shell=bash
# Stands in for helm and kubectl in the manual's commands; neither contacts a cluster. The working directory has
# installed.yaml (the release's values), pods/NAME (each pod's process) and, after an install, manifests.yaml.

helm() {
    case $1 in
        get) command helm "$@" --help >/dev/null && cat installed.yaml ;;
        uninstall) command helm "$@" --help >/dev/null && rm manifests.yaml ;;
        install) [ ! -e manifests.yaml ] && command helm template "${@:2}" --kube-version=1.28.0 >manifests.yaml ;;
        *) return 1 ;;
    esac
}

# Runs a command in pod $1, with the user, directory and environment of its process.
in_pod() {
    local pid variables
    pid=$(cat "pods/${1#pod/}")
    mapfile -d '' variables <"/proc/$pid/environ"
    nsenter --target "$pid" --mount --net --root --wd --setuid "$(stat -c %u "/proc/$pid")" \
        --setgid "$(stat -c %g "/proc/$pid")" env -i "${variables[@]}" "${@:2}"
}

# The source of cp is taken below $CLIENT_ROOT.
kubectl() {
    case $* in
        "-n messaging get pods -l app.kubernetes.io/instance=epona -o name") (cd pods && printf 'pod/%s\n' *) ;;
        "-n messaging exec $4 -- "*) in_pod "$4" "${@:6}" ;;
        "-n messaging cp "*)
            # shellcheck disable=SC2016 # for the pod's shell
            tar -c -C "$CLIENT_ROOT$4" . | in_pod "${5%%:*}" sh -c 'mkdir "$0" && tar -xm -C "$0"' "${5#*:}"
            ;;
        *) return 1 ;;
    esac
}
