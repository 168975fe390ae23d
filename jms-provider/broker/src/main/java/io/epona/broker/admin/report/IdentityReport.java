package io.epona.broker.admin.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.effect.BrokerIdentity;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.IdentityRow;

/** Reports the broker's id, and assigns it at the first request. */
record IdentityReport(BrokerIdentity identity, JournalEffectWriter effects, boolean isDurable)
        implements Report<IdentityRow> {
    /** A bridge needs it, whose user may only send or receive. */
    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public boolean awaitsDurability() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<IdentityRow> page, String about, long after) throws RequestRejectedException {
        if (isDurable && identity.id() == 0) {
            if (!effects.versions().allows(EffectType.BROKER_ID_SET)) {
                throw new RequestRejectedException(
                        ErrorCode.NOT_SUPPORTED, "broker has no id until all nodes are upgraded");
            } else if (!effects.reserve().admit(DiskUse.COPY, 1, BrokerIdentity.LENGTH)) {
                // It may use the reserve, because a bridge may be what drains a full disk.
                throw effects.reserve().rejection();
            }
            identity.assign(effects);
        }
        page.add(new IdentityRow(identity.id()));
    }
}
