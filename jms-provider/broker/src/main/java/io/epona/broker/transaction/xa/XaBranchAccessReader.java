package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.RouteResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import io.epona.broker.transaction.xa.XaBranchAccess.Need;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Derives the {@link XaBranchAccess} of open branches from their work. Event loop only. */
public final class XaBranchAccessReader {
    /** A sender can set the property to anything, which concerns only its own branch. */
    private static final Pattern DESTINATION = Pattern.compile("(queue|topic)://\\P{Cc}{1,1024}");

    private final DestinationRegistry destinations;
    private final MessagePropertyReader routedFrom = new MessagePropertyReader(RouteResolver.ROUTED_FROM);

    public XaBranchAccessReader(DestinationRegistry destinations) {
        this.destinations = destinations;
    }

    /** Reads nothing from the journal. A prepared branch keeps the result. */
    XaBranchAccess of(XaBranch branch) {
        if (branch.preparedAccess() != null) {
            return branch.preparedAccess();
        }
        Set<Need> needs = new LinkedHashSet<>();
        XaBranchWork work = branch.work();
        work.consumed().keySet().forEach(queue -> needs.add(toReceive(queue)));
        work.forEachSent((message, _) -> addSend(message, needs));
        work.spilledSends().forEach(spilled -> spilled.transaction().parts().forEach(part -> addSpilled(part, needs)));
        for (XaParticipantSession session : branch.associatedSessions()) {
            session.queuesInFlight().forEach(queue -> needs.add(toReceive(queue)));
            session.transaction().sources().forEach(source -> needs.add(toSend(source)));
        }
        needs.removeIf(need -> need.scope().isTemporary());
        XaBranchAccess access = new XaBranchAccess(
                branch.users(),
                needs,
                branch.users().isEmpty() && branch.producers().size() > 1);
        if (branch.isPrepared()) {
            branch.setPreparedAccess(access);
        }
        return access;
    }

    /** Only the journal knows whether these are routed copies, so the source of any route to them is as good. */
    private void addSpilled(DestinationSends sends, Set<Need> needs) {
        MessageQueue queue = destinations.queueByNumber(sends.destination());
        Topic topic = destinations.topicByNumber(sends.destination());
        if (queue != null || topic != null) {
            String name = queue != null ? queue.name() : topic.name();
            List<PermissionScope> sources = destinations.policies().routes().sourcesOf(name, queue != null).stream()
                    .map(source -> scopeOf(source.destination(), !source.isTopic()))
                    .toList();
            needs.add(new Need(Permission.SEND, scopeOf(name, queue != null), sources));
        }
    }

    /** A routed copy has taken the permission on the source of its route, and none on its own destination. */
    private void addSend(StoredMessage message, Set<Need> needs) {
        EncodedMessage encoded = new EncodedMessage();
        if (message.isIntact() && encoded.wrap(message.buffer(), message.offset(), message.length())) {
            String source = routedFrom.valueOf(encoded);
            PermissionScope scope =
                    source != null && DESTINATION.matcher(source).matches()
                            ? PermissionScope.parse(source)
                            : scopeOf(encoded.text(MessagePart.DESTINATION), encoded.isForQueue());
            needs.add(new Need(Permission.SEND, scope));
        }
    }

    private static Need toSend(SendDestination destination) {
        return new Need(Permission.SEND, scopeOf(destination.nameText(), destination.isQueue()));
    }

    private static Need toReceive(MessageQueue queue) {
        return new Need(
                Permission.RECEIVE,
                scopeOf(queue.fullName().destination(), !queue.fullName().isTopic()));
    }

    private static PermissionScope scopeOf(String name, boolean isQueue) {
        return isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name);
    }
}
