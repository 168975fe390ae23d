package io.epona.broker.transaction;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Target;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.store.DamageReports;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** Dead-letters the sends of a prepared branch, within a record group that the caller ends. */
final class UndecidedWork {
    private final TransactionSpace space;
    private final Destinations destinations;
    private final MessageRewriter rewriter = new MessageRewriter();
    private final EncodedMessage encoded = new EncodedMessage();

    UndecidedWork(TransactionSpace space, Destinations destinations) {
        this.space = space;
        this.destinations = destinations;
    }

    /** Returns false, and sends nothing, if a message has no dead-letter queue. */
    boolean deadLetter(Branch branch) {
        // Route first: creating a queue writes a record group of its own.
        Queue<Target> targets = new ArrayDeque<>();
        forEach(branch, message -> targets.add(targetOf(message)), false);
        if (targets.contains(Target.NOWHERE)) {
            return false;
        }
        forEach(branch, message -> send(message, targets.remove()), true);
        branch.work().clear();
        return true;
    }

    /** @param isLast whether this pass quarantines corrupt messages, which the visitor never sees */
    private void forEach(Branch branch, Consumer<StoredMessage> visitor, boolean isLast) {
        branch.work().forEachSent((message, send) -> {
            if (message.isIntact()) {
                visitor.accept(message);
            } else if (isLast) {
                space.stores().damage().report(new DamageReports.Orphan(-1, message.bytes()));
            }
        });
        for (BranchWork.Large large : branch.work().larges()) {
            PendingWalk walk = new PendingWalk(large.transaction().parts());
            while (walk.next()) {
                StoredMessage message = space.reader().pending(walk.chunk(), walk.index());
                if (message != null) {
                    visitor.accept(message);
                } else if (isLast) {
                    space.reader().quarantinePending(walk.chunk(), walk.index());
                }
            }
        }
    }

    private Target targetOf(StoredMessage message) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        String queue = destinations.targets().deadLetterQueueOf(encoded.text(Part.DESTINATION), encoded.isForQueue());
        try {
            if (!queue.isEmpty()) {
                destinations.deadLetterQueue(queue);
                return destinations.target(queue, true, Requester.BROKER);
            }
        } catch (RefusedException e) {
            space.publisher().logRefusal("undecided transaction", e);
        }
        return Target.NOWHERE;
    }

    private void send(StoredMessage message, Target target) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("JMS_Epona_DeadLetterCause", "undecided");
        properties.put(
                "JMS_Epona_OriginalDestination",
                (encoded.isForQueue() ? "queue://" : "topic://") + encoded.text(Part.DESTINATION));
        StoredMessage copy = rewriter.toQueue(message, target.nameText(), properties, encoded.dueMs());
        space.publisher().publish(target, copy, null, null, false);
    }
}
