package io.epona.server.alert;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A fault, and the alerts that it must raise.
 *
 * @param trend see {@link AlertRules#firing}
 */
record AlertCase(List<String> alerts, Set<Topology> topologies, Fault fault, String trend) {
    private static final Set<Topology> SINGLE = Set.of(Topology.SINGLE);
    private static final Set<Topology> CLUSTER = Set.of(Topology.CLUSTER);
    private static final Set<Topology> SHARDS = Set.of(Topology.SHARDS);
    private static final Set<Topology> SITES = Set.of(Topology.SITES);
    private static final Set<Topology> ANY_SITES = Set.of(Topology.SITES, Topology.STANDBY_CLUSTER);
    private static final Set<Topology> NO_CLUSTER = Set.of(Topology.SINGLE, Topology.SHARDS, Topology.SITES);
    private static final Set<Topology> EACH =
            Set.of(Topology.SINGLE, Topology.CLUSTER, Topology.SHARDS, Topology.SITES);

    /** The cases of a topology run in this order on one deployment. */
    static final List<AlertCase> ALL = List.of(
            // A new deployment has no backup.
            row("BackupTooOld", EnumSet.allOf(Topology.class), MonitoredDeployment::resetHistory),
            row("JournalDamaged Quarantine", NO_CLUSTER, HostFaults::damageOnlyCopy),
            row("ClusterResync", CLUSTER, HostFaults::damageJournal),
            // Applications.
            row("DeadLetters", EACH, ClientFaults::rollBack),
            row("AckTimeouts", EACH, ClientFaults::missAckTimeout),
            row(
                    "QueueStandsStill",
                    EACH,
                    ClientFaults::stopAcknowledging,
                    "epona_destination_oldest_message_age_seconds"),
            row(
                    "QueueWithoutConsumer",
                    EACH,
                    ClientFaults::sendToNobody,
                    "epona_destination_oldest_message_age_seconds"),
            row("DeliveryRateTooLow", EACH, ClientFaults::exceedDeliveryRate, "epona_destination_messages"),
            row("ProducersWait", EACH, ClientFaults::sendToFullQueue),
            row("TransactionInDoubt", EACH, ClientFaults::prepareBranch, "epona_oldest_prepared_branch_age_seconds"),
            row("DamageInTransit", EACH, ClientFaults::damageFrame),
            row("HeapBudget", EACH, ClientFaults::fillHeap),
            row("SocketBudget", EACH, ClientFaults::openSockets),
            row("SocketBufferBudget", EACH, ClientFaults::stallLargeFrame),
            row("GatewayBackpressure", EACH, ClientFaults::stallStompFrames),
            row("QuotaNearlyUsed", EACH, ClientFaults::useQuota),
            row("QuotaExceeded", EACH, ClientFaults::exceedQuotaAtFirstLogin),
            row("UserThrottled", EACH, ClientFaults::exceedSendRate, "epona_quota_throttled_seconds_total"),
            // Hosts. All topologies share the code that reads the metrics of the JVM.
            row("OpenFiles", SINGLE, HostFaults::lowerFileLimit),
            row("GarbageCollection", SINGLE, HostFaults::collectGarbage, "jvm_gc_collection_seconds_sum"),
            row("Restarts", SINGLE, HostFaults::restartOther, "process_start_time_seconds"),
            row("CertificateExpiresSoon", EACH, deployment -> HostFaults.installCertificate(deployment, 13)),
            row("CertificateExpires", EACH, deployment -> HostFaults.installCertificate(deployment, 1)),
            row("ReloadFailed", EACH, HostFaults::breakUsersFile),
            row("ReloadFailed", CLUSTER, HostFaults::breakOtherUsersFile),
            row("DiskFillsUp", EACH, HostFaults::shrinkOtherDisk, "epona_disk_free_bytes"),
            row("SlowDisk", EACH, HostFaults::slowDownDisk, "epona_sync_seconds_bucket"),
            // Outages.
            row("TargetVanished", EACH, HostFaults::dropTargets),
            row("NoTargets", SINGLE, HostFaults::neverDiscoverTargets),
            row("Down", SINGLE, HostFaults::killOther),
            row("Down", SINGLE, HostFaults::hangRecovery),
            row("Down", EACH, HostFaults::suspendEventLoop),
            row("NotServing", SITES, HostFaults::hangRecovery),
            row("JournalStalled", NO_CLUSTER, HostFaults::stallJournal, "epona_journal_durable_position_bytes"),
            row("ClusterRedundancyLost", CLUSTER, HostFaults::hangOtherDisk),
            row("ClusterNoQuorum", CLUSTER, HostFaults::hangDisks),
            row("Down ClusterRedundancyLost", CLUSTER, HostFaults::killOther),
            row("ClusterNoQuorum", CLUSTER, ClusterFaults::killMajority),
            row("ClusterNotServing", CLUSTER, ClusterFaults::hangFailover),
            row("Down ShardNotConnected", SHARDS, HostFaults::killOther),
            row("ShardNotConnected", SHARDS, ShardFaults::loseData),
            row("Down SiteSilent", ANY_SITES, SiteFaults::killStandby, "epona_site_silence_seconds"),
            row("Down SiteSilent", ANY_SITES, SiteFaults::killPrimary, "epona_site_silence_seconds"),
            // Replication and sharding.
            row("ClusterDiverged", CLUSTER, ClusterFaults::keepDivergedFiles),
            row("ClusterReplicationLag SlowDisk", CLUSTER, HostFaults::slowDownOtherDisk, "epona_sync_seconds_bucket"),
            row("ClusterClockOffset", CLUSTER, ClusterFaults::shiftClock),
            row(
                    "ClusterDroppedDatagrams",
                    CLUSTER,
                    ClusterFaults::sendPlainDatagram,
                    "epona_cluster_dropped_datagrams_total"),
            row("ClusterFrequentElections", CLUSTER, ClusterFaults::failOver, "epona_cluster_elections_total"),
            row("ClusterMixedVersions", CLUSTER, ClusterFaults::upgradeFollower),
            row("ShardMoveStuck", SHARDS, ShardFaults::moveUnacknowledgedMessage, "epona_shard_move_phase_age_seconds"),
            row(
                    "ShardCommitUnsettled",
                    SHARDS,
                    ShardFaults::hangCommit,
                    "epona_shard_oldest_unsettled_commit_age_seconds"),
            row("ShardUsersDiffer", SHARDS, ShardFaults::addUserToOne),
            row("ShardNotReconciled ShardMapsDiffer ShardDefinitionsDiffer", SHARDS, ShardFaults::restoreAlone),
            row("SiteLag", SITES, SiteFaults::hangStandbyDisk, "epona_site_lag_seconds"),
            row("SiteProblem", SITES, HostFaults::breakOtherUsersFile),
            row("SiteCutOff", SITES, SiteFaults::exceedMaxLag),
            row("SiteFenced", SITES, SiteFaults::forcePromotion),
            // These come last, because they distort ages and start compaction.
            row("SlowConsumers", EACH, ClientFaults::stopAcknowledgingForAMinute),
            row("BackgroundJobFailing", EACH, HostFaults::failSegmentRemovals),
            row("BackgroundJobFailing", CLUSTER, HostFaults::failOtherSegmentRemovals),
            row("SiteProblem", SITES, HostFaults::failOtherSegmentRemovals),
            row("DiskFull", Set.of(Topology.SINGLE, Topology.CLUSTER, Topology.SHARDS), HostFaults::fillDisks),
            row("DiskFull", SITES, SiteFaults::fillDisks));

    /** Causes a condition that lasts until {@link MonitoredDeployment#repair}. */
    interface Fault {
        void inject(MonitoredDeployment deployment) throws Exception;
    }

    private static AlertCase row(String alerts, Set<Topology> topologies, Fault fault) {
        return row(alerts, topologies, fault, "");
    }

    private static AlertCase row(String alerts, Set<Topology> topologies, Fault fault, String trend) {
        return new AlertCase(
                Stream.of(alerts.split(" ")).map(name -> "Epona" + name).toList(), topologies, fault, trend);
    }
}
