package io.epona.broker.session;

import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Intake;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Target;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectTerms;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.Origin;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.Producers;
import io.epona.broker.transaction.BranchMember;
import io.epona.broker.transaction.BranchWork;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.Range;
import io.epona.broker.transaction.Transaction;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A session of a client: what it sends, and what its transaction and its acknowledgements do. */
final class ClientSession implements BranchMember, Confirmations.Listener, HeldWork.Doer {
    /** A transaction of more messages leaves nothing behind that is as large. */
    private static final int KEPT_CAPACITY = 64 * 1024;

    final Service service;
    private final Connection connection;
    private final int number;
    private final long producerId;
    private final Transaction transaction;
    private final EffectWriter effects;
    private final Producers producers;
    private final OutgoingFrames frames;
    private final Throttle throttle;
    final ProducerCredit credit;
    private final HeldWork held;
    private final SendAdmission admission;
    private final Int2ObjectHashMap<ClientConsumer> consumers = new Int2ObjectHashMap<>();
    private final LongArrayList removed = new LongArrayList();

    private Branches.Association association;

    private int generation;
    /** On which socket the client knows that it is open. */
    private int answeredGeneration = -1;

    private long confirmedSequence;
    private int unconfirmedCount;
    private long acknowledgedSequence;
    private boolean isConfirmDue;
    private boolean isAcknowledgeDue;

    ClientSession(Service service, Connection connection, int number, long producerId) {
        this.service = service;
        this.connection = connection;
        this.number = number;
        this.producerId = producerId;
        this.effects = service.state().effects();
        this.producers = service.state().producers();
        this.frames = service.frames();
        this.throttle = service.throttle();
        this.transaction = new Transaction(service.space());
        this.credit = new ProducerCredit(service, number, connection::tell);
        this.admission = new SendAdmission(service, connection, this);
        this.held = new HeldWork(service.loop());
    }

    int number() {
        return number;
    }

    @Override
    public long producerId() {
        return producerId;
    }

    HeldWork held() {
        return held;
    }

    @Override
    public Sender sender() {
        return connection.sender();
    }

    @Override
    public Transaction transaction() {
        return transaction;
    }

    @Override
    public Branches.Association association() {
        return association;
    }

    @Override
    public void associate(Branches.Association newAssociation) {
        association = newAssociation;
    }

    /** Which of the connection's sockets opened it last. */
    int generation() {
        return generation;
    }

    Int2ObjectHashMap<ClientConsumer> consumers() {
        return consumers;
    }

    /** Opens it, or opens it anew on a new socket: the client says again what was not confirmed. */
    void open(long request, int newGeneration, long patienceMs) {
        generation = newGeneration;
        transaction.clear();
        service.branches().onReopened(this);
        producers.adopt(producerId);
        held.begin(patienceMs);
        admission.askForConfirmations();
        long granted = credit.begin();
        long lastSequence = producers.lastSequence(producerId);
        Map<Long, ErrorCode> rejected = Map.copyOf(producers.rejections(producerId));
        // The answer promises that the last sequence is durable, so it waits until it is.
        afterDurable(peer -> {
            frames.sessionOpened(peer, request, number, lastSequence, granted, rejected);
            answeredGeneration = newGeneration;
        });
    }

    /** Whether the client has been told on its present socket that it is open. */
    boolean isAnswered() {
        return answeredGeneration == generation;
    }

    void afterDurable(Consumer<Peer> answer) {
        service.confirmations().addTask(effects.lastPosition(), () -> connection.tell(answer));
    }

    void send(long sequence, boolean isTransacted, StoredMessage message) {
        credit.use(message.length());
        if (!held.isEmpty() && !admission.mayHold()) {
            held.giveUpAll();
        }
        Intake obstacle = held.isEmpty() ? handle(sequence, isTransacted, message) : null;
        if (obstacle != null || !held.isEmpty()) {
            service.state().publisher().requireWhole(message);
            MessageMemory memory = service.space().stores().memory();
            held.add(HeldSend.of(this, memory, sequence, isTransacted, message), obstacle);
        }
    }

    @Override
    public Intake handle(long sequence, boolean isTransacted, StoredMessage message) {
        if (isTransacted) {
            sendTransacted(message);
        } else if (sequence == 0) {
            sendUnconfirmed(message);
        } else {
            return sendConfirmed(sequence, message);
        }
        return null;
    }

    void onRightsChanged() {
        admission.onRightsChanged();
    }

    private void sendTransacted(StoredMessage message) {
        try {
            if (throttle.isDiskFull()) {
                throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            }
            transaction.add(admission.admitTransacted(message), message);
        } catch (RefusedException e) {
            transaction.addRefused(e.code(), e.getMessage());
        }
        credit.giveBack(message.length());
    }

    private void sendUnconfirmed(StoredMessage message) {
        try {
            if (throttle.isDiskFull() && service.space().stores().memory().isFull()) {
                throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            }
            Target target = admission.admitUnconfirmed(message);
            service.state().publisher().publish(target, message, connection.sender(), null, true);
        } catch (RefusedException e) {
            service.state().publisher().logRefusal(connection.name(), e);
        }
        admission.askForConfirmations();
        credit.giveBack(message.length(), admission.lastTarget());
    }

    private Intake sendConfirmed(long sequence, StoredMessage message) {
        long last = producers.lastSequence(producerId);
        if (sequence <= last) {
            repeat(sequence, message.length());
            return null;
        }
        if (throttle.isDiskFull()) {
            refuseForNow(sequence, ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            credit.giveBack(message.length());
            return null;
        }
        // There may be a gap: what went to nobody who keeps it was confirmed without a trace in the journal.
        try {
            Target target = admission.admitConfirmed(message);
            Intake intake = target.intake();
            if (intake != null && !intake.isOpen()) {
                if (intake.isRefusing() || service.space().stores().memory().isExhausted()) {
                    throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, describe(intake));
                }
                return intake;
            }
            producers.recordRefusals(producerId, effects);
            try (EffectTerms terms = effects.need(service.state().publisher().levelOf(message))) {
                long before = effects.lastPosition();
                boolean isStored = service.state()
                        .publisher()
                        .publish(target, message, connection.sender(), new Origin(producerId, sequence), true);
                advance(sequence, before);
                confirm(terms.confirmablePosition(), sequence, message.length());
                if (!isStored) {
                    admission.askForConfirmations();
                }
            }
        } catch (RefusedException e) {
            reject(sequence, e.code(), e.getMessage());
            credit.giveBack(message.length());
        }
        return null;
    }

    private String describe(Intake obstacle) {
        return obstacle.describe() + connection.population().slowestAt(obstacle.fullQueue());
    }

    @Override
    public void refuseLate(long sequence, int length, Intake obstacle, long waitedMs) {
        if (length == 0) {
            transaction.clear();
        }
        refuseForNow(sequence, ErrorCode.SEND_TIMED_OUT, describe(obstacle) + " waitedMs=" + waitedMs);
        credit.giveBack(length);
    }

    /** @param position behind which it is told, 0 for at once */
    private void confirm(long position, long sequence, int creditBytes) {
        unconfirmedCount++;
        service.confirmations().addSend(position, this, sequence, creditBytes, connection.lastReadNs());
    }

    @Override
    public boolean isNextToConfirm() {
        return unconfirmedCount == 1;
    }

    /**
     * Refuses a sequence without a word in the journal, which has no room for many of them; the word follows before the
     * producer's next effect.
     */
    private void refuseForNow(long sequence, ErrorCode code, String text) {
        producers.refuse(producerId, sequence, code);
        connection.tell(peer -> frames.sendRejected(peer, number, sequence, code, text));
    }

    /** Notes that a sequence was dealt with, by effects behind a position if there were any. */
    private void advance(long sequence, long before) {
        if (effects.lastPosition() == before) {
            producers.advance(producerId, sequence);
        } else {
            producers.advance(producerId, sequence, effects.lastPosition());
        }
    }

    private void repeat(long sequence, int creditBytes) {
        ErrorCode rejection = producers.rejection(producerId, sequence);
        if (rejection == null) {
            confirm(effects.confirmablePosition(), sequence, creditBytes);
        } else {
            afterDurable(
                    peer -> frames.sendRejected(peer, number, sequence, rejection, "refused before, and repeated"));
            credit.giveBack(creditBytes);
        }
    }

    /** Refuses a sequence for good; the refusal is told when it is durable. */
    private void reject(long sequence, ErrorCode code, String text) {
        producers.recordRefusals(producerId, effects);
        effects.sequenceRejected(producerId, sequence, code);
        producers.reject(producerId, sequence, code, effects.lastPosition());
        afterDurable(peer -> frames.sendRejected(peer, number, sequence, code, text));
    }

    /** Removes deliveries. Without any, the client asks to be told when what it has acknowledged is durable. */
    void acknowledge(long sequence, Collection<Range> ranges) {
        boolean isAwaited = ranges.isEmpty();
        try (EffectTerms terms = effects.patient(!isAwaited)) {
            for (Range range : ranges) {
                remove(range, true);
            }
            if (isAwaited) {
                service.confirmations().addAcknowledge(terms.confirmablePosition(), this, sequence);
            }
        }
    }

    private void remove(Range range, boolean endsGroup) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer == null) {
            return;
        }
        MessageQueue queue = consumer.queue();
        removed.clear();
        consumer.takeInFlight(
                range.from(), range.to(), (chunk, index) -> service.deliveries().remove(queue, chunk, index, removed));
        consumer.onAcknowledged(range, endsGroup ? range.to() - range.from() + 1 : 0);
        if (!removed.isEmpty()) {
            effects.messagesRemoved(queue.number(), removed, endsGroup);
        }
        if (removed.size() > KEPT_CAPACITY) {
            removed.clear();
            removed.trimToSize();
        }
        connection.dropIfSpent(this, consumer);
    }

    /** Hands messages that it has in flight over to a branch. */
    @Override
    public void take(Range range, BranchWork work) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            MessageQueue queue = consumer.queue();
            consumer.takeInFlight(range.from(), range.to(), (chunk, index) -> work.addConsumed(queue, chunk, index));
            connection.dropIfSpent(this, consumer);
        }
    }

    /** Returns messages that the application has seen. */
    @Override
    public void giveBack(Range range) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            consumer.putBack(range.from(), range.to(), Returns.Reason.DELIVERED);
            connection.dropIfSpent(this, consumer);
        }
    }

    void commit(long sequence, long sendCount, Collection<Range> ranges) {
        Intake obstacle = held.isEmpty() ? end(sequence, sendCount, ranges) : null;
        if (obstacle != null || !held.isEmpty()) {
            held.add(new HeldCommit(this, sequence, sendCount, List.copyOf(ranges)), obstacle);
        }
    }

    @Override
    public Intake end(long sequence, long sendCount, Collection<Range> ranges) {
        long last = producers.lastSequence(producerId);
        transaction.chargeFanOut(!ranges.isEmpty());
        if (sequence <= last) {
            repeat(sequence, 0);
        } else if (transaction.failure() != null) {
            reject(sequence, transaction.failure(), transaction.failureText());
        } else if (transaction.sendCount() != sendCount) {
            String counts = "expected=" + sendCount + " received=" + transaction.sendCount();
            reject(sequence, ErrorCode.TRANSACTION_ROLLED_BACK, "sends are missing: " + counts);
        } else if (transaction.goneTarget() != null) {
            String gone = transaction.goneTarget().describe();
            reject(sequence, ErrorCode.TRANSACTION_ROLLED_BACK, "destination of a send is gone: " + gone);
        } else if (!throttle.hasRoomFor(transaction.memoryLength())) {
            reject(sequence, ErrorCode.RESOURCES_EXHAUSTED, "no room for the transaction: " + throttle.describeSpace());
        } else {
            Intake obstacle = transaction.isRestricted()
                    ? Intake.closedOf(transaction.targets(), queue -> isConsuming(queue, ranges))
                    : null;
            if (obstacle != null && !obstacle.isRefusing()) {
                return obstacle;
            } else if (obstacle != null) {
                reject(sequence, ErrorCode.RESOURCES_EXHAUSTED, describe(obstacle));
            } else {
                apply(sequence, ranges);
            }
        }
        transaction.clear();
        return null;
    }

    private boolean isConsuming(MessageQueue queue, Collection<Range> ranges) {
        return ranges.stream()
                .map(range -> consumers.get(range.consumer()))
                .anyMatch(consumer -> consumer != null && consumer.queue() == queue);
    }

    private void apply(long sequence, Iterable<Range> ranges) {
        producers.recordRefusals(producerId, effects);
        long before = effects.lastPosition();
        transaction.publish(connection.sender());
        for (Range range : ranges) {
            remove(range, false);
        }
        if (effects.lastPosition() != before) {
            effects.transactionCommitted(producerId, sequence);
        }
        advance(sequence, before);
        confirm(effects.confirmablePosition(), sequence, 0);
    }

    /**
     * Returns all that is in flight and drops the transaction.
     *
     * @param delivered for each consumer, up to which delivery the application has seen messages
     */
    void recover(Iterable<Range> delivered) {
        transaction.clear();
        for (Range range : delivered) {
            ClientConsumer consumer = consumers.get(range.consumer());
            if (consumer != null) {
                consumer.putBack(Long.MIN_VALUE, range.to(), Returns.Reason.DELIVERED);
            }
        }
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            // What a closed consumer still has in flight, the application has seen.
            boolean isSeen = consumer.isClosed() && !consumer.isLoaded();
            consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, isSeen ? Returns.Reason.DELIVERED : Returns.Reason.UNSEEN);
            consumer.clearCredit();
            connection.dropIfSpent(this, consumer);
        }
    }

    @Override
    public boolean hasNothingToTell() {
        return !isConfirmDue && !isAcknowledgeDue;
    }

    @Override
    public void noteConfirmed(long sequence, int creditBytes) {
        unconfirmedCount--;
        confirmedSequence = sequence;
        isConfirmDue = true;
        credit.giveBack(creditBytes);
    }

    @Override
    public void noteAcknowledged(long sequence) {
        acknowledgedSequence = sequence;
        isAcknowledgeDue = true;
    }

    @Override
    public void tell() {
        Peer peer = connection.peer();
        if (peer != null) {
            if (isConfirmDue) {
                frames.sendConfirmed(peer, number, confirmedSequence);
            }
            if (isAcknowledgeDue) {
                frames.acknowledgeConfirmed(peer, number, acknowledgedSequence);
            }
        }
        isConfirmDue = false;
        isAcknowledgeDue = false;
    }

    /** Gives everything back. The client may still come back to it, as long as the producer is known. */
    void release() {
        producers.abandon(producerId, service.branches().store().nowMs());
        transaction.clear();
        service.branches().onEnded(this);
        credit.release();
        held.clear();
    }

    /** The client will not come back to it: its sequences need not be known any longer. */
    void forgetProducer() {
        if (producers.forget(producerId)) {
            effects.producerForgotten(producerId);
        }
    }
}
