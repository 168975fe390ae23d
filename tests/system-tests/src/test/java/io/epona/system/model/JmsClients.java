package io.epona.system.model;

import io.epona.jms.EponaJms;
import io.epona.jms.errors.Backpressure;
import io.epona.server.cli.CliResult;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.production.Login;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Performs the model's client operations through the JMS API. */
final class JmsClients implements ClientDriver {
    private final ModelBroker broker;
    private final JmsMessages messages;
    private final ModelClock clock;
    private final boolean isCompressing;
    private final JmsApplication[] applications = new JmsApplication[ModelSessionId.CLIENTS];
    /** Browses, and acts as the transaction manager in recovery. */
    private final JmsApplication operator;

    private final Map<Integer, Open> consumers = new HashMap<>();
    /** Every message that was received, by the tag of its delivery. */
    private final List<jakarta.jms.Message> received = new ArrayList<>();

    private final List<ObservedDelivery> deliveries = new ArrayList<>();

    /**
     * Names go into Xids, which must differ between trials: a closed connection with an active branch stays known to
     * the client, in the whole process, until it is garbage-collected.
     */
    private final String namePrefix = "app" + Long.toString(System.nanoTime(), Character.MAX_RADIX) + ".";

    private int applicationCount;

    private record Open(ModelSessionId session, MessageConsumer consumer) {}

    JmsClients(ModelBroker broker, JmsMessages messages, ModelClock clock, boolean isCompressing, int busyPollUs) {
        this.broker = broker;
        this.messages = messages;
        this.clock = clock;
        this.isCompressing = isCompressing;
        // The clients share its event loop, and so poll if it does.
        operator = JmsCall.get(() -> new JmsApplication(broker, "operator", "", false, busyPollUs));
        IntStream.range(0, ModelSessionId.CLIENTS).forEach(this::start);
    }

    private void start(int client) {
        applications[client] = JmsCall.get(() -> new JmsApplication(
                broker, namePrefix + ++applicationCount, ModelSessionId.clientId(client), isCompressing, 0));
    }

    JmsApplication application(int client) {
        return applications[client];
    }

    JmsApplication operator() {
        return operator;
    }

    List<JmsApplication> all() {
        return Stream.concat(Stream.of(applications), Stream.of(operator)).toList();
    }

    private Session session(ModelSessionId id) {
        return applications[id.client()].session(id.mode());
    }

    @Override
    public List<BrokerResponse> send(ModelSessionId id, List<ModelMessage> sent) {
        List<BrokerResponse> results = sent.stream()
                .map(message -> JmsCall.attempt(() -> messages.send(session(id), message, clock.nowMs())))
                .toList();
        JmsCall.run(applications[id.client()]::roundTrip);
        return results;
    }

    @Override
    public void sendInTransaction(ModelSessionId id, List<ModelMessage> sent) {
        JmsApplication application = applications[id.client()];
        sent.forEach(
                message -> JmsCall.run(() -> messages.send(application.working(id.mode()), message, clock.nowMs())));
        JmsCall.run(application::roundTrip);
    }

    @Override
    public BrokerResponse commit(ModelSessionId id, List<ObservedDelivery> consumed) {
        JmsApplication application = applications[id.client()];
        return JmsCall.attempt(() -> {
            switch (id.mode()) {
                case XA -> application.resource().commit(application.endBranch(), true);
                case TRANSACTED -> session(id).commit();
                default -> acknowledge(consumed);
            }
        });
    }

    private void acknowledge(List<ObservedDelivery> consumed) throws JMSException {
        for (ObservedDelivery delivery : consumed) {
            received.get((int) delivery.tag()).acknowledge();
        }
    }

    @Override
    public void rollBack(ModelSessionId id, List<ObservedDelivery> seen) {
        // One thread plays all applications, so the rejected send of another one would make this rollback uncounted.
        Backpressure.onNewWork();
        JmsApplication application = applications[id.client()];
        JmsCall.run(() -> {
            switch (id.mode()) {
                case XA -> rollBackBranch(application);
                case TRANSACTED -> session(id).rollback();
                default -> session(id).recover();
            }
        });
    }

    private static void rollBackBranch(JmsApplication application) throws XAException {
        String branch = application.branch();
        try {
            application.endBranch();
        } catch (XAException e) {
            if (e.errorCode < XAException.XA_RBBASE || e.errorCode > XAException.XA_RBEND) {
                throw e;
            }
        }
        application.resource().rollback(JmsApplication.xid(branch));
    }

    @Override
    public String branch(ModelSessionId id) {
        return applications[id.client()].branch();
    }

    @Override
    public BrokerResponse prepare(ModelSessionId id, List<ObservedDelivery> consumed) {
        JmsApplication application = applications[id.client()];
        application.hasPrepared = true;
        return JmsCall.attempt(() -> application.resource().prepare(application.endBranch()));
    }

    @Override
    public BrokerResponse decide(String branch, ModelXaBranchDecision decision) {
        return switch (decision) {
            case COMMIT -> JmsCall.attempt(() -> operator.resource().commit(JmsApplication.xid(branch), false));
            case ROLLBACK -> JmsCall.attempt(() -> operator.resource().rollback(JmsApplication.xid(branch)));
            case OPERATOR_COMMIT -> decideByCommand(branch, "commit");
            case OPERATOR_ROLLBACK -> decideByCommand(branch, "rollback");
            default -> throw unsupported(ModelTestFeature.CHECKED_TRANSACTIONS);
        };
    }

    private BrokerResponse decideByCommand(String branch, String verb) {
        String xid = JmsApplication.xid(branch).toString();
        CliResult decided = broker.run(Login.OPERATOR, "tx", verb, xid);
        JmsCall.attempt(() -> operator.resource().forget(JmsApplication.xid(branch)));
        return decided.exitCode() == 0 ? BrokerResponse.ACCEPTED : BrokerResponse.rejected(decided.toString());
    }

    @Override
    public Set<String> preparedBranches() {
        return Stream.of(JmsCall.get(() -> operator.resource().recover(XAResource.TMSTARTRSCAN)))
                .map(xid -> new String(xid.getGlobalTransactionId(), StandardCharsets.UTF_8))
                .collect(Collectors.toSet());
    }

    @Override
    public BrokerResponse open(ModelConsumerSpec spec) {
        return JmsCall.attempt(() -> consumers.put(spec.id(), new Open(spec.session(), create(spec))));
    }

    private MessageConsumer create(ModelConsumerSpec spec) throws JMSException {
        Session session = session(spec.session());
        Destination destination = messages.destination(session, spec.destination());
        if (spec.fromMs() != ModelConsumerSpec.NOW) {
            destination = EponaJms.beginningAt((Topic) destination, clock.point(spec.fromMs()));
        }
        String selector = spec.selector().text();
        return switch (spec.kind()) {
            case PLAIN -> session.createConsumer(destination, selector, spec.isNoLocal());
            case SHARED -> session.createSharedConsumer((Topic) destination, spec.subscription(), selector);
            case DURABLE ->
                session.createDurableConsumer((Topic) destination, spec.subscription(), selector, spec.isNoLocal());
            case SHARED_DURABLE ->
                session.createSharedDurableConsumer((Topic) destination, spec.subscription(), selector);
        };
    }

    @Override
    public void close(int consumer, List<ObservedDelivery> seen) {
        JmsCall.run(consumers.remove(consumer).consumer()::close);
    }

    @Override
    public void pull(int id, int credit) {
        Open open = consumers.get(id);
        JmsCall.run(() -> {
            applications[open.session().client()].working(open.session().mode());
            for (int left = credit; left > 0; left--) {
                jakarta.jms.Message message = open.consumer().receiveNoWait();
                if (message == null) {
                    return;
                }
                deliveries.add(messages.delivery(id, received.size(), message));
                received.add(message);
            }
        });
    }

    @Override
    public List<ObservedDelivery> takeDeliveries() {
        List<ObservedDelivery> taken = List.copyOf(deliveries);
        deliveries.clear();
        return taken;
    }

    @Override
    public void forget(List<ObservedDelivery> gone) {
        // They are settled with whatever their session settles next.
    }

    @Override
    public List<ObservedDelivery> browse(ModelDestinationName queue, ModelSelector selector) {
        Session session = operator.session(ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        List<ObservedDelivery> browsed = new ArrayList<>();
        JmsCall.run(() -> {
            try (QueueBrowser browser = session.createBrowser(session.createQueue(queue.name()), selector.text())) {
                for (Enumeration<?> all = browser.getEnumeration(); all.hasMoreElements(); ) {
                    browsed.add(
                            messages.delivery(0, ObservedDelivery.DELIVERY_ORDER + browsed.size(), (jakarta.jms.Message)
                                    all.nextElement()));
                }
            }
        });
        return browsed;
    }

    @Override
    public BrokerResponse unsubscribe(int client, String subscription) {
        return JmsCall.attempt(() -> applications[client]
                .session(ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE)
                .unsubscribe(subscription));
    }

    @Override
    public void createTemporary(int client, ModelDestinationName modelDestinationName) {
        Session session = applications[client].session(ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        messages.temporaries.put(
                modelDestinationName,
                JmsCall.get(() -> modelDestinationName.isTopic()
                        ? session.createTemporaryTopic()
                        : session.createTemporaryQueue()));
    }

    @Override
    public BrokerResponse deleteTemporary(int client, ModelDestinationName modelDestinationName) {
        Destination temporary = messages.temporaries.get(modelDestinationName);
        return JmsCall.attempt(
                modelDestinationName.isTopic()
                        ? ((TemporaryTopic) temporary)::delete
                        : ((TemporaryQueue) temporary)::delete);
    }

    @Override
    public void reconnect(int client) {
        JmsCall.attempt(applications[client]::dropEmptyBranch);
        JmsCall.run(applications[client]::close);
        if (applications[client].hasPrepared) {
            broker.closeOtherLinks(applications[client].name);
        }
        start(client);
    }

    @Override
    public BrokerResponse sendBlocked(ModelSessionId session, ModelMessage message, Runnable action) {
        throw unsupported(ModelTestFeature.VIRTUAL_TIME);
    }

    @Override
    public void grant(int consumer, int credit) {
        throw unsupported(ModelTestFeature.PREFETCH);
    }

    @Override
    public void release(ObservedDelivery delivery, boolean isExpired) {
        throw unsupported(ModelTestFeature.PREFETCH);
    }

    @Override
    public List<ObservedDelivery> load(List<ObservedDelivery> loaded, ModelSessionId session, int consumer) {
        throw unsupported(ModelTestFeature.CONNECTION_CONSUMERS);
    }

    static UnsupportedOperationException unsupported(ModelTestFeature feature) {
        return new UnsupportedOperationException("only the simulation has this: feature=" + feature);
    }
}
