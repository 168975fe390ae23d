package io.epona.cluster.peer;

import io.epona.broker.replica.ClusterView;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The health that a running node reports.
 *
 * @param isFull whether its disk has no room for more messages
 * @param usableSpace of that disk, in bytes
 * @param syncMicros see {@link ClusterView.Disk#syncMicros}
 * @param settings a hash of each setting that must be equal on all nodes, by key
 * @param reloadError why it cannot load a changed file, or an empty string
 * @param failingJobs see {@link ClusterView.Disk#failingJobs}
 * @param sendErrors see {@link ClusterView#sendErrors}
 */
public record ClusterNodeHealth(
        boolean isFull,
        long usableSpace,
        long syncMicros,
        Map<String, Integer> settings,
        String reloadError,
        String failingJobs,
        String sendErrors) {
    /** For a node that has not measured its health yet; it is assumed to be healthy. */
    public static final ClusterNodeHealth UNKNOWN = new ClusterNodeHealth(false, 0, 0, Map.of(), "", "", "");

    private static final int MAGIC = 0x4845414C;

    /** The format has no further field, so the error is sent as the key of a setting. */
    private static final String RELOAD_ERROR = "reloadError: ";

    /** Likewise starts a key, whose hash is 0. */
    private static final String SYNC_MICROS = "syncMicros ";

    /** Likewise. */
    private static final String FAILING_JOBS = "failingJobs ";

    /** Likewise. */
    private static final String SEND_ERRORS = "sendErrors ";

    public ClusterView.Disk disk() {
        return new ClusterView.Disk(usableSpace, syncMicros, failingJobs);
    }

    /** The keys of the settings that differ, in order; none if either node has not reported its own. */
    public Set<String> differencesFrom(ClusterNodeHealth other) {
        if (settings.isEmpty() || other.settings.isEmpty()) {
            return Set.of();
        }
        Set<String> keys = new TreeSet<>(settings.keySet());
        keys.addAll(other.settings.keySet());
        keys.removeIf(key -> settings.getOrDefault(key, 0).equals(other.settings.getOrDefault(key, 0)));
        return keys;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeBoolean(isFull);
        out.writeLong(usableSpace);
        Map<String, Integer> sent = new LinkedHashMap<>(settings);
        if (!reloadError.isEmpty()) {
            sent.put(RELOAD_ERROR + reloadError, 1);
        }
        if (syncMicros > 0) {
            sent.put(SYNC_MICROS + syncMicros, 0);
        }
        if (!failingJobs.isEmpty()) {
            sent.put(FAILING_JOBS + failingJobs, 0);
        }
        if (!sendErrors.isEmpty()) {
            sent.put(SEND_ERRORS + sendErrors, 0);
        }
        out.writeInt(sent.size());
        for (Map.Entry<String, Integer> setting : sent.entrySet()) {
            out.writeUTF(setting.getKey());
            out.writeInt(setting.getValue());
        }
    }

    static ClusterNodeHealth read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        boolean isFull = in.readBoolean();
        long usableSpace = in.readLong();
        Map<String, Integer> settings = new LinkedHashMap<>();
        String reloadError = "";
        String failingJobs = "";
        String sendErrors = "";
        long syncMicros = 0;
        for (int left = in.readInt(); left > 0; left--) {
            String key = in.readUTF();
            int hash = in.readInt();
            if (key.startsWith(RELOAD_ERROR)) {
                reloadError = key.substring(RELOAD_ERROR.length());
            } else if (key.startsWith(FAILING_JOBS)) {
                failingJobs = key.substring(FAILING_JOBS.length());
            } else if (key.startsWith(SEND_ERRORS)) {
                sendErrors = key.substring(SEND_ERRORS.length());
            } else if (key.matches(SYNC_MICROS + "\\d{1,18}")) {
                syncMicros = Long.parseLong(key.substring(SYNC_MICROS.length()));
            } else {
                settings.put(key, hash);
            }
        }
        return new ClusterNodeHealth(isFull, usableSpace, syncMicros, settings, reloadError, failingJobs, sendErrors);
    }
}
