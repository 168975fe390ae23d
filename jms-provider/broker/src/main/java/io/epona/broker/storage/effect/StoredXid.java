package io.epona.broker.storage.effect;

import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchForgottenDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.protocol.BranchXid;
import java.util.HexFormat;

/** The id in a record of an XA branch. It is not validated, so that the id in a damaged record can be shown. */
public record StoredXid(int formatId, byte[] globalId, byte[] qualifier) {
    private interface BytesField {
        int get(byte[] target, int offset, int length);
    }

    /** Reads the id, which follows the producers. */
    public static StoredXid read(BranchPreparedDecoder effect) {
        byte[] globalId = bytes(effect.globalIdLength(), effect::getGlobalId);
        return new StoredXid(effect.formatId(), globalId, bytes(effect.qualifierLength(), effect::getQualifier));
    }

    public static StoredXid read(BranchCompletedDecoder effect) {
        byte[] globalId = bytes(effect.globalIdLength(), effect::getGlobalId);
        return new StoredXid(effect.formatId(), globalId, bytes(effect.qualifierLength(), effect::getQualifier));
    }

    public static StoredXid read(BranchForgottenDecoder effect) {
        byte[] globalId = bytes(effect.globalIdLength(), effect::getGlobalId);
        return new StoredXid(effect.formatId(), globalId, bytes(effect.qualifierLength(), effect::getQualifier));
    }

    private static byte[] bytes(int length, BytesField field) {
        byte[] bytes = new byte[length];
        field.get(bytes, 0, length);
        return bytes;
    }

    public BranchXid toXid() {
        return BranchXid.of(formatId, globalId, qualifier);
    }

    @Override
    public String toString() {
        return formatId + ":" + HexFormat.of().formatHex(globalId) + ":"
                + HexFormat.of().formatHex(qualifier);
    }
}
