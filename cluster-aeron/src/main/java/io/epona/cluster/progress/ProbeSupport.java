package io.epona.cluster.progress;

/**
 * The ports on which a peer's release echoes full-size probes. On the others it would count them as foreign datagrams.
 */
public enum ProbeSupport {
    NONE,
    CONSENSUS_PORT,
    ALL_PORTS
}
