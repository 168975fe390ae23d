package io.epona.tools.transfer;

import io.epona.broker.storage.site.SiteMark;
import io.epona.protocol.report.PromotionRow;
import io.epona.protocol.row.Row;
import java.util.Map;
import java.util.Optional;

/**
 * The promotion for which a loss report was made. The old site alone cannot prove a mark that the operator gives, so
 * the import checks it.
 *
 * @param epoch the last in which the old site served
 * @param shard {@link SiteMark#NO_SHARD} without shards
 */
public record LossOrigin(long deploymentId, long epoch, long mark, long shard) implements Row {
    /** The field of an export's last record. */
    public static final String FIELD = "lossReport";

    /** Empty unless this last record is that of a loss report's file. */
    public static Optional<LossOrigin> in(Map<String, Object> end) throws InvalidImportException {
        if (end.get(FIELD) == null) {
            return Optional.empty();
        } else if (end.get(FIELD) instanceof Map<?, ?> fields
                && fields.get("deploymentId") instanceof Long id
                && fields.get("epoch") instanceof Long served
                && fields.get("mark") instanceof Long sequence
                && fields.get("shard") instanceof Long number) {
            return Optional.of(new LossOrigin(id, served, sequence, number));
        }
        throw new InvalidImportException("field is malformed: field=" + FIELD);
    }

    /** Accepts an unrelated broker, and a site whose mark may be that of a later promotion. */
    public void checkMark(PromotionRow target) throws InvalidImportException {
        if (target.deploymentId() != deploymentId) {
            return;
        } else if (target.epoch() <= epoch) {
            throw new InvalidImportException(
                    "this is the old site, which has the messages; import into the promoted one: epoch=" + epoch);
        }
        boolean mayBeLater = target.epoch() > epoch + 1 && target.forcedMark() > mark;
        if (target.forcedMark() != mark && !mayBeLater) {
            throw new InvalidImportException("the loss report was made with a wrong --mark, make it again: mark=" + mark
                    + " forcedMark=" + target.forcedMark());
        }
    }

    /** An import into a directory is not routed, so its messages would be on a shard that does not own them. */
    public void checkShard(int target) throws InvalidImportException {
        if (shard != SiteMark.NO_SHARD && shard != target) {
            throw new InvalidImportException("the loss report is of another shard; use that shard's directory, or"
                    + " --url: shard=" + shard + " directoryShard=" + target);
        }
    }
}
