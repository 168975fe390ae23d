# shellcheck shell=bash
# The readiness probe. It saves the settings that have worked, and fails after a fallback, which stops a rolling update.
saved=/var/lib/epona/last-ready-settings
state=/tmp/epona-start

if [ -e "$state/fallback.properties" ]; then
    echo 'the new settings have failed, and the broker runs with the last working ones: see kubectl logs --previous'
    exit 1
fi
bash /opt/epona/lib/healthy.sh || exit 1
if [ -e "$state/pending" ]; then
    # If the disk is full, the broker is still ready, and the next probe tries again.
    umask 027
    cat "$state/pending" >"$saved.new" && sync "$saved.new" && mv -f "$saved.new" "$saved" && rm "$state/pending"
fi
exit 0
