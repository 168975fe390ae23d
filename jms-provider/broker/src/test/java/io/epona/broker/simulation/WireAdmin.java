package io.epona.broker.simulation;

import io.epona.broker.settings.Route;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowseSubscriptionEncoder;
import io.epona.protocol.wire.ChangeMembersEncoder;
import io.epona.protocol.wire.CreateDestinationEncoder;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DeleteDestinationEncoder;
import io.epona.protocol.wire.DeleteScheduleEncoder;
import io.epona.protocol.wire.DeleteSubscriptionEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DestinationsListedDecoder;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.InspectEncoder;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.ListSubscriptionsEncoder;
import io.epona.protocol.wire.LocateMessageEncoder;
import io.epona.protocol.wire.MessagesHandledDecoder;
import io.epona.protocol.wire.MoveMessagesEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.PurgeSubscriptionEncoder;
import io.epona.protocol.wire.ReloadEncoder;
import io.epona.protocol.wire.ReplayMessagesEncoder;
import io.epona.protocol.wire.RescheduleMessagesEncoder;
import io.epona.protocol.wire.SeekSubscriptionEncoder;
import io.epona.protocol.wire.SetPropertiesEncoder;
import io.epona.protocol.wire.StepDownEncoder;
import io.epona.testing.driver.AdminDriver;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.ObservedDestination;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Performs the model's administrative operations as wire frames. */
final class WireAdmin implements AdminDriver {
    private static final Set<String> OF_QUEUES = Set.of("delayedMessages", "browsableQueue");
    private static final int TOP_PRIORITY = 9;
    private static final int PAGE_ROWS = 1_000;
    private static final int SWEEP_MESSAGES = 1_000;

    private final BrokerSimulation simulation;
    private final WireConnection wire;
    private int replayCount;

    /** Where a sweep continues, and the message limit of its next request. */
    private record Cursor(short priority, long lastMessage, long afterMessage, int limit) {}

    private interface SweepRequest {
        int encode(long request, Cursor cursor);
    }

    private record Row(DestinationKind kind, String name, String clientId, ObservedDestination state) {}

    WireAdmin(BrokerSimulation simulation) {
        this.simulation = simulation;
        this.wire = simulation.admin().wire;
    }

    private BrokerResponse ask(WireConnection.Request request) {
        return simulation.repeating(() -> wire.ask(request).brokerResponse());
    }

    private static MessagesHandledDecoder handled(WireConnection.Frame frame) {
        return new MessagesHandledDecoder().wrapAndApplyHeader(frame.accepted().buffer(), 0, frame.header());
    }

    @Override
    public BrokerResponse create(ModelDestinationName destination) {
        return ask(request -> new CreateDestinationEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .kind(WireMessages.kind(destination))
                .name(destination.name())
                .limit());
    }

    @Override
    public BrokerResponse delete(ModelDestinationName destination, boolean isForced, Set<Integer> closed) {
        BrokerResponse response = ask(request -> new DeleteDestinationEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .kind(WireMessages.kind(destination))
                .force(WireConnection.flag(isForced))
                .name(destination.name())
                .limit());
        simulation.onSettingsChanged();
        if (!closed.isEmpty()) {
            simulation.settle();
            simulation.forgetConsumers(consumer -> closed.contains(consumer.id));
            simulation.resumeDisconnected();
        }
        return response;
    }

    @Override
    public BrokerResponse setProperties(ModelDestinationName destination, Map<String, String> changes) {
        simulation.onSettingsChanged();
        changes.keySet().forEach(key -> wire.coverage().properties.add(Route.isKey(key) ? "route.NAME" : key));
        return ask(request -> {
            SetPropertiesEncoder frame = new SetPropertiesEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .unchangedSinceMs(0)
                    .request(request)
                    .kind(WireMessages.kind(destination))
                    .create(WireConnection.flag(true));
            SetPropertiesEncoder.ChangesEncoder group = frame.changesCount(changes.size());
            new TreeMap<>(changes)
                    .forEach((key, value) -> group.next()
                            .takenBack(WireConnection.flag(value == null))
                            .key(key)
                            .value(value == null ? "" : value));
            return frame.name(destination.name()).limit();
        });
    }

    private BrokerResponse sweep(int limit, SweepRequest step) {
        return simulation.repeating(() -> {
            long count = 0;
            Cursor cursor = new Cursor((short) TOP_PRIORITY, 0, 0, Math.min(limit, SWEEP_MESSAGES));
            while (true) {
                Cursor from = cursor;
                WireConnection.Frame frame = wire.ask(request -> step.encode(request, from));
                if (frame.error() != null) {
                    return frame.brokerResponse();
                }
                MessagesHandledDecoder response = handled(frame);
                count += response.count();
                if (response.complete() != 0 || count >= limit) {
                    return new BrokerResponse(count, null);
                }
                int left = (int) Math.min(limit - count, SWEEP_MESSAGES);
                cursor = new Cursor(response.priority(), response.lastMessage(), response.afterMessage(), left);
            }
        });
    }

    @Override
    public BrokerResponse purge(ModelDestinationName queue, ModelSelector selector, int limit) {
        return sweep(
                limit,
                (request, cursor) -> new PurgeMessagesEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .maxMessages(cursor.limit())
                        .priority(cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .force(WireConnection.flag(false))
                        .queue(queue.name())
                        .selector(selector.text())
                        .limit());
    }

    @Override
    public BrokerResponse move(
            ModelDestinationName queue, ModelDestinationName target, ModelSelector selector, int limit) {
        return sweep(
                limit,
                (request, cursor) -> new MoveMessagesEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .targetShard(MoveMessagesEncoder.targetShardNullValue())
                        .maxMessages(cursor.limit())
                        .priority(cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .queue(queue.name())
                        .selector(selector.text())
                        .target(target.name())
                        .clientId("")
                        .subscription("")
                        .limit());
    }

    @Override
    public BrokerResponse reschedule(ModelDestinationName queue, ModelSelector selector, long dueMs) {
        return sweep(
                Integer.MAX_VALUE,
                (request, cursor) -> new RescheduleMessagesEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .maxMessages(cursor.limit())
                        .priority(cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .dueMs(dueMs)
                        .queue(queue.name())
                        .selector(selector.text())
                        .limit());
    }

    /** One request of a replay; 0 starts it. */
    private interface ReplayRequest {
        WireConnection.Frame ask(long replay, long afterMessage, boolean forgetsName);
    }

    @Override
    public BrokerResponse replay(
            ModelDestinationName source, ModelDestinationName target, ModelSelector selector, long fromMs, long toMs) {
        String name = "replay-" + ++replayCount;
        ReplayRequest step = (replay, afterMessage, forgetsName) -> wire.ask(request -> new ReplayMessagesEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .kind(WireMessages.kind(source))
                .replay(replay)
                .afterMessage(afterMessage)
                .fromMs(fromMs)
                .toMs(toMs)
                .forget(WireConnection.flag(forgetsName))
                .source(source.name())
                .selector(selector.text())
                .target(target.name())
                .name(name)
                .limit());
        WireConnection.Frame begun = simulation.repeating(() -> step.ask(0, 0, false));
        if (begun.error() != null) {
            return begun.brokerResponse();
        }
        long replay = handled(begun).lastMessage();
        long count = 0;
        MessagesHandledDecoder response = null;
        while (response == null || response.complete() == 0) {
            long afterMessage = response == null ? 0 : response.afterMessage();
            WireConnection.Frame frame = simulation.repeating(() -> step.ask(replay, afterMessage, false));
            if (frame.error() != null && frame.error().contains(ReasonTexts.WOULD_EVICT)) {
                return frame.brokerResponse();
            }
            response = handled(frame);
            count += response.count();
        }
        simulation.repeating(() -> step.ask(replay, 0, true));
        return new BrokerResponse(count, null);
    }

    @Override
    public BrokerResponse seek(String clientId, String subscription, long fromMs) {
        return ask(request -> new SeekSubscriptionEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .from(WireConsumer.position(fromMs))
                .clientId(clientId)
                .subscription(subscription)
                .limit());
    }

    @Override
    public List<ObservedDelivery> browseSubscription(String clientId, String subscription, ModelSelector selector) {
        WireApplication client = simulation.admin();
        client.browsed.clear();
        BrowseResponseDecoder response = null;
        while (response == null || response.complete() == 0) {
            BrowseResponseDecoder last = response;
            WireConnection.Frame frame = wire.ask(request -> new BrowseSubscriptionEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .request(request)
                    .session(0)
                    .messages(1 << simulation.broker.random().nextInt(1, 10))
                    .priority(last == null ? TOP_PRIORITY : last.priority())
                    .bytes(Integer.MAX_VALUE)
                    .lastMessage(last == null ? 0 : last.lastMessage())
                    .afterMessage(last == null ? 0 : last.afterMessage())
                    .clientId(clientId)
                    .subscription(subscription)
                    .selector(selector.text())
                    .limit());
            response = new BrowseResponseDecoder()
                    .wrapAndApplyHeader(frame.accepted().buffer(), 0, frame.header());
        }
        return List.copyOf(client.browsed);
    }

    @Override
    public BrokerResponse purgeSubscription(String clientId, String subscription, ModelSelector selector, int limit) {
        return sweep(
                limit,
                (request, cursor) -> new PurgeSubscriptionEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .maxMessages(cursor.limit())
                        .priority(cursor.priority())
                        .all(WireConnection.flag(selector == ModelSelector.ALL && limit == Integer.MAX_VALUE))
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .clientId(clientId)
                        .subscription(subscription)
                        .selector(selector.text())
                        .limit());
    }

    @Override
    public BrokerResponse deleteSubscription(String clientId, String subscription, boolean isForced) {
        WireConnection.Frame frame = simulation.repeating(() -> wire.ask(request -> new DeleteSubscriptionEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .force(WireConnection.flag(isForced))
                .clientId(clientId)
                .subscription(subscription)
                .limit()));
        return frame.error() == null ? new BrokerResponse(handled(frame).count(), null) : frame.brokerResponse();
    }

    @Override
    public BrokerResponse createSchedule(ModelScheduleSpec schedule) {
        Map<String, String> properties = schedule.properties().properties();
        byte[] body = schedule.body().bytes();
        return ask(request -> {
            CreateScheduleEncoder frame = new CreateScheduleEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .request(request)
                    .kind(WireMessages.kind(schedule.destination()));
            CreateScheduleEncoder.PropertiesEncoder group = frame.propertiesCount(properties.size());
            properties.forEach((key, value) -> group.next().key(key).value(value));
            return frame.name(schedule.name())
                    .cron(ModelScheduleSpec.CRON)
                    .zone("UTC")
                    .destination(schedule.destination().name())
                    .putBody(body, 0, body.length)
                    .limit();
        });
    }

    @Override
    public BrokerResponse deleteSchedule(String name) {
        return ask(request -> new DeleteScheduleEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .name(name)
                .limit());
    }

    /** @param page encodes the request for the rows after a given row, which is null at first */
    private List<Row> list(Function<Row, WireConnection.Request> page) {
        List<Row> all = new ArrayList<>();
        boolean isComplete = false;
        while (!isComplete) {
            WireConnection.Frame frame =
                    wire.ask(page.apply(all.isEmpty() ? null : all.getLast())).accepted();
            DestinationsListedDecoder listed =
                    new DestinationsListedDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
            isComplete = listed.complete() != 0;
            int first = all.size();
            for (DestinationsListedDecoder.RowsDecoder row : listed.rows()) {
                ObservedDestination state =
                        new ObservedDestination(row.messages(), row.inFlight(), row.delayed(), new TreeMap<>());
                all.add(new Row(row.kind(), row.name(), row.clientId(), state));
            }
            for (DestinationsListedDecoder.PropertiesDecoder property : listed.properties()) {
                all.get(first + property.row()).state().properties().put(property.key(), property.value());
            }
        }
        return all;
    }

    @Override
    public Map<ModelDestinationName, ObservedDestination> destinations() {
        int rows = simulation.broker.random().nextInt(8) == 0 ? 2 : PAGE_ROWS;
        return list(last -> request -> new ListDestinationsEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .kind(DestinationKind.NONE)
                        .afterKind(last == null ? DestinationKind.NONE : last.kind())
                        .maxRows(rows)
                        .afterName(last == null ? "" : last.name())
                        .pattern("")
                        .limit())
                .stream()
                .collect(Collectors.toMap(
                        row -> new ModelDestinationName(row.name(), row.kind() == DestinationKind.TOPIC), Row::state));
    }

    @Override
    public Map<String, Long> subscriptions(ModelDestinationName topic) {
        return list(last -> request -> new ListSubscriptionsEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .maxRows(PAGE_ROWS)
                        .topic(topic.name())
                        .afterClientId(last == null ? "" : last.clientId())
                        .afterName(last == null ? "" : last.name())
                        .limit())
                .stream()
                .collect(Collectors.toMap(
                        row -> row.clientId() + "/" + row.name(),
                        row -> row.state().messages()));
    }

    @Override
    public boolean isStored(ModelMessage message) {
        return isStored(message, () -> {});
    }

    /** @param meanwhile runs after each request has been sent, and before its response is awaited */
    boolean isStored(ModelMessage message, Runnable meanwhile) {
        // It needs the permission to receive, which the operator lacks. This client never uses a gateway.
        WireConnection application = simulation.client(2).wire;
        MessagesHandledDecoder response = null;
        while (response == null || response.complete() == 0 && response.count() == 0) {
            long afterMessage = response == null ? 0 : response.afterMessage();
            long posted = application.post(request -> new LocateMessageEncoder()
                    .wrapAndApplyHeader(application.buffer(), 0, WireConnection.HEADER)
                    .request(request)
                    .kind(WireMessages.kind(message.destination()))
                    .afterMessage(afterMessage)
                    .destination(message.destination().name())
                    .messageId(WireMessages.messageId(message))
                    .limit());
            meanwhile.run();
            response = handled(application.response(posted));
        }
        return response.count() == 1;
    }

    /** The broker lists its reports when asked for an unknown one, so new reports are covered too. */
    @Override
    public void readReports(ModelDestinationName destination, ModelMessage message) {
        String uri = (destination.isTopic() ? "topic://" : "queue://") + destination.name();
        Map<String, String> subjects = Map.of(
                "delayedMessages",
                uri,
                "browsableQueue",
                destination.name(),
                "historyStart",
                uri,
                "pastMessages",
                (destination.isPattern() ? "*" : uri) + " 0 0 " + ModelSelector.RED.text(),
                "messageTrace",
                message == null ? "ID:none" : WireMessages.messageId(message));
        String rejection = inspect("none", "", 0).error();
        for (String report : rejection.replaceAll(".*\\[|].*", "").split(", ")) {
            // The report of one schedule's message needs a schedule, and there may be none.
            if (!"scheduleMessage".equals(report) && (!destination.isTopic() || !OF_QUEUES.contains(report))) {
                readReport(report, subjects.getOrDefault(report, ""));
            }
        }
        wire.write(new HeartbeatEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .limit());
        wire.ask(request -> new ReloadEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .limit())
                .accepted();
        stepDown();
        changeMembers();
    }

    private void changeMembers() {
        String rejection = wire.ask(request -> new ChangeMembersEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .membershipVersion(0)
                        .target("")
                        .limit())
                .error();
        if (rejection == null || !rejection.contains("not part of a cluster")) {
            throw new AssertionError("a single broker must reject a change of members: response=" + rejection);
        }
    }

    private void stepDown() {
        String rejection = wire.ask(request -> new StepDownEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .term(0)
                        .limit())
                .error();
        if (rejection == null || !rejection.contains("not part of a cluster")) {
            throw new AssertionError("a single broker must reject a step-down: response=" + rejection);
        }
    }

    /** Returns the texts of all cells. */
    List<String> readReport(String report, String about) {
        List<String> texts = new ArrayList<>();
        InspectedDecoder page = null;
        while (page == null || page.complete() == 0) {
            WireConnection.Frame frame =
                    inspect(report, about, page == null ? 0 : page.next()).accepted();
            page = new InspectedDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
            page.columns().forEach(InspectedDecoder.ColumnsDecoder::name);
            page.cells().forEach(cell -> texts.add(cell.text()));
        }
        return texts;
    }

    WireConnection.Frame inspect(String report, String about, long after) {
        return wire.ask(request -> new InspectEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .maxRows(PAGE_ROWS)
                .after(after)
                .report(report)
                .about(about)
                .limit());
    }
}
