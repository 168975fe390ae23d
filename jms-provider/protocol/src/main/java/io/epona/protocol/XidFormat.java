package io.epona.protocol;

import javax.transaction.xa.Xid;

/**
 * The format ids of all XA branches that Epona itself creates. Checked transactions have a whole range, whose branches
 * the broker treats specially; every other id must lie outside it.
 */
public enum XidFormat {
    /** The first of a range: the lower half is the {@linkplain TransactionStatusCheckProtocol check delay}. */
    CHECKED(0x4550_0000),
    /** "epXS": a local transaction or an acknowledgement on several shards. */
    CROSS_SHARD(0x6570_5853),
    /** "epTI": the empty branch by which a client learns the broker's default timeout. */
    TIMEOUT_QUERY(0x6570_5449),
    /** "epBR": a batch of the bridge. */
    BRIDGE(0x6570_4252),
    /** "epon": a local transaction of the resource adapter. */
    ADAPTER_LOCAL(0x6570_6f6e),
    /** Stands in, at the broker, for a branch whose early start was rejected. */
    REJECTED_START(0x4552_0000),
    /** "EPXS", of earlier clients. In the checked range, but with an empty qualifier. */
    LEGACY_CROSS_SHARD(0x4550_5853),
    /** "EPTI", of earlier clients. In the checked range, but with an empty qualifier. */
    LEGACY_TIMEOUT_QUERY(0x4550_5449),
    /** "EPBR", of earlier bridges. In the checked range, but its qualifier begins with the byte 0 or 1. */
    LEGACY_BRIDGE(0x4550_4252);

    private final int id;

    XidFormat(int id) {
        this.id = id;
    }

    public int id() {
        return id;
    }

    /** Whether a branch is part of a local transaction that spans shards. */
    public static boolean isCrossShard(Xid xid) {
        return xid.getFormatId() == CROSS_SHARD.id || xid.getFormatId() == LEGACY_CROSS_SHARD.id;
    }

    /**
     * Whether a branch is a checked transaction. Each legacy id is also that of a valid check delay, so the qualifier
     * decides: a checked transaction has its group's name there.
     */
    public static boolean isChecked(Xid xid) {
        if ((xid.getFormatId() & ~TransactionStatusCheckProtocol.MAX_SECONDS) != CHECKED.id) {
            return false;
        }
        byte[] qualifier = xid.getBranchQualifier();
        return qualifier.length > 0 && (xid.getFormatId() != LEGACY_BRIDGE.id || Byte.toUnsignedInt(qualifier[0]) > 1);
    }
}
