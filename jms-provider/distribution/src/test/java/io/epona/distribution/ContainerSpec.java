package io.epona.distribution;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What a manifest or a Compose file adds to the image.
 *
 * @param dnsName resolves to the container's address
 * @param user as {@code UID:GID}, or with a supplementary group as {@code UID:GID:GID}
 * @param command empty for the entry point of the image
 * @param arguments empty for those of the image
 */
record ContainerSpec(
        String dnsName,
        String user,
        List<String> command,
        List<String> arguments,
        Map<String, String> environment,
        List<Mount> mounts) {
    /** As {@code run.sh} takes it. */
    record Mount(String kind, String source, String target) {
        static Mount readOnly(Path source, String target) {
            return new Mount("ro", source.toString(), target);
        }

        static Mount writable(Path source, String target) {
            return new Mount("rw", source.toString(), target);
        }

        static Mount tmpfs(String options, String target) {
            return new Mount("tmpfs", options, target);
        }
    }
}
