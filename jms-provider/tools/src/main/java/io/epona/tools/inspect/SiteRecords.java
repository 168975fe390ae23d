package io.epona.tools.inspect;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.SiteMarkedDecoder;
import io.epona.broker.effects.SiteStateSetDecoder;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.JournalRecordView;
import java.util.Optional;

/**
 * Collects a site's records in one pass over its journal: the role, the marks, and a standby's records after its last
 * mark. Not thread-safe.
 */
public final class SiteRecords {
    static final long NO_TAIL = Long.MAX_VALUE;

    private final SiteStore store = new SiteStore();
    private boolean hasState;
    private boolean isStateLost;
    private long tailPosition = NO_TAIL;

    void onRecord(JournalRecordView view) {
        tailPosition = store.joinsNextGroup(view.type()) ? Math.min(tailPosition, view.position()) : NO_TAIL;
        if (view.version() > EffectsSchemaVersions.SUPPORTED) {
            return;
        }
        if (view.type() == SiteState.TYPE) {
            store.restore(
                    new SiteStateSetDecoder()
                            .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder()),
                    view.position());
            hasState = true;
            isStateLost = false;
        } else if (view.type() == SiteMark.TYPE) {
            store.restore(
                    new SiteMarkedDecoder()
                            .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder()),
                    view.position());
        }
    }

    void onLost(JournalRecordView view) {
        isStateLost |= hasState && view.type() == SiteState.TYPE;
    }

    /** From where a standby's recovery truncates the log, or {@link #NO_TAIL}. */
    long tailPosition() {
        return isStateLost ? NO_TAIL : tailPosition;
    }

    /** The site's state in its last intact record. */
    public SiteState state() {
        return store.state();
    }

    public SiteMark lastMark() {
        return store.lastMark();
    }

    /** Whether the journal is a site's, and damage has taken its latest state. */
    public boolean isRoleUnknown() {
        return isStateLost || !hasState && lastMark().sequence() > 0;
    }

    /** The role, if it is that of a site which must not serve clients. */
    public Optional<String> passiveRole() {
        return isRoleUnknown()
                ? Optional.of("unknown")
                : Optional.of(state().role()).filter(role -> !role.isWritable()).map(SiteRole::label);
    }

    /** Tells the operator that this is not the primary's data. */
    public Optional<String> warning() {
        String problem = state().role() == SiteRole.SEEDING
                ? OfflineConsistencyCheck.INCOMPLETE_BOOTSTRAP
                : "journal is that of a site that is not the primary, which may deliver the same messages";
        return passiveRole()
                .map(role -> problem + ": role=" + role + " mark=" + lastMark().sequence());
    }
}
