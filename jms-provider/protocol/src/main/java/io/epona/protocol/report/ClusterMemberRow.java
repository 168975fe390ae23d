package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A member of a cluster. The columns from {@code reportedBy} to {@code resyncTotalBytes} describe the reporting node,
 * and are the same in each row.
 *
 * @param echoAgesMs comma-separated pairs {@code node=age}
 * @param hasDisk whether the member has reported the next three columns
 */
public record ClusterMemberRow(
        int node,
        String address,
        String role,
        long term,
        long logPosition,
        long silentMs,
        int supportedEffectsVersion,
        int effectsVersion,
        @Column("encrypted") boolean isEncrypted,
        String alarm,
        long lagMs,
        String echoAgesMs,
        long clockOffsetMs,
        String reloadError,
        int reportedBy,
        long clusterId,
        long elections,
        long resyncs,
        long droppedDatagrams,
        long resyncCopiedBytes,
        long resyncTotalBytes,
        String listenError,
        String otherAccess,
        @Column("otherFiles") boolean hasOtherFiles,
        String inexactCopies,
        boolean hasDisk,
        long diskFreeBytes,
        long syncMicros,
        String failingJobs,
        String sendErrors)
        implements Row {}
