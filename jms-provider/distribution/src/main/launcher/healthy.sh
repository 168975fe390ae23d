# Container health check: exits with 0 if the broker responds, or if a cluster node is a leader or follower that responds.
# Uses only bash built-ins. Without a probe port it asks the HTTP port, which must then be plaintext.
# shellcheck source=SCRIPTDIR/jvm.sh
. "${BASH_SOURCE[0]%/*}/jvm.sh"
read_value "${EPONA_PROBE_HOST:-}"
host=${value:-127.0.0.1}
case $host in 0.0.0.0 | ::) host=127.0.0.1 ;; esac
read_value "${EPONA_PROBE_PORT:-${EPONA_HTTP_PORT:-}}"
exec 3<>"/dev/tcp/$host/${value:-7668}" || exit 1
printf 'GET /health/member HTTP/1.0\r\n\r\n' >&3
# The container engine records the output, so print the last line, which has the status or the reason.
IFS= read -r -t 4 status <&3 || { echo 'broker does not respond within 4 s'; exit 1; }
while IFS= read -r -t 1 line <&3; do body=$line; done
echo "${body:-$status}"
[[ $status == HTTP/*\ 200\ * ]]
