package io.epona.jms.admin;

import static io.epona.protocol.ErrorCode.CLOSED;
import static io.epona.protocol.ErrorCode.ILLEGAL_STATE;
import static io.epona.protocol.ErrorCode.NO_SUCH_DESTINATION;
import static io.epona.protocol.ErrorCode.NO_SUCH_SUBSCRIPTION;
import static io.epona.protocol.wire.DestinationKind.QUEUE;
import static io.epona.protocol.wire.DestinationKind.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.BackupRequests;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.LookupRequests;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.HandoverRequests;
import io.epona.jms.request.ScheduleRequests;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.CutStep;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Compares the definitions of the administrative requests with the wire schema, and sends each to a broker. */
class AdminRequestDefinitionsTest extends JmsTest {
    /** The frames with a request number that are responses, or belong to a session's messaging. */
    private static final Set<String> NOT_ADMINISTRATIVE = Set.of("""
            Response SessionOpened ConsumerOpened DestinationChecked Browsed BrowseResponse BranchResponse BranchesListed
            DestinationsListed MessagesHandled BackupBegun BackupRead Inspected BacklogTaken BacklogPut CutTaken
            OpenSession CloseSession OpenConsumer CloseConsumer Look Recover Unsubscribe CheckDestination Browse
            BrowseSubscription StartBranch EndBranch CompleteBranch ListBranches CreateTemporary DeleteTemporary Load
            TimeOutDeliveries
            """.split("\\s+"));

    /** The schema's administrative requests, by template id. */
    private static final Map<Integer, Element> SCHEMA = new HashMap<>();

    /** A request, the broker's error for it, and that for its repetition; null for success. */
    private record Sample(AdminRequest<?> request, ErrorCode first, ErrorCode repeated) {}

    @BeforeAll
    static void readSchema() throws Exception {
        try (InputStream schema = Protocol.class.getResourceAsStream("/sbe/epona-wire.xml")) {
            NodeList frames = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(schema)
                    .getElementsByTagName("sbe:message");
            for (int i = 0; i < frames.getLength(); i++) {
                Element frame = (Element) frames.item(i);
                Element first = (Element) frame.getElementsByTagName("field").item(0);
                if (first != null
                        && first.getAttribute("name").equals("request")
                        && !NOT_ADMINISTRATIVE.contains(frame.getAttribute("name"))) {
                    SCHEMA.put(Integer.parseInt(frame.getAttribute("id")), frame);
                }
            }
        }
    }

    /** One of each request, in an order in which each finds its subject. */
    private List<Sample> samples(String connection, BackupSnapshot snapshot) throws JMSException {
        QueueCursor start = QueueCursor.START;
        ShardDefinitionRow subscription =
                ShardDefinitionRow.ofSubscription(DefinitionKey.ofSubscription("c", "s"), "t", "", false, false);
        AdminRequest<?> schedule = ScheduleRequests.create("n", "0 3 * * *", "Z", "queue://q", "b", Map.of("k", "v"));
        Replay replay = Replay.ofQueue("q", Instant.ofEpochMilli(snapshot.timeMs()));
        return List.of(
                repeatable(BackupRequests.read(new BackupRange(snapshot.id(), snapshot.start(), 1, false))),
                // This broker holds no clients, and has neither a cluster nor a users file.
                new Sample(BackupRequests.endHold(snapshot.id()), ILLEGAL_STATE, ILLEGAL_STATE),
                new Sample(BrokerRequests.changeMembers(0, ""), ILLEGAL_STATE, ILLEGAL_STATE),
                new Sample(BackupRequests.takeCut(CutStep.BEGIN, 1, ShardCut.NONE), ILLEGAL_STATE, ILLEGAL_STATE),
                new Sample(BrokerRequests.stepDown(1), ILLEGAL_STATE, ILLEGAL_STATE),
                new Sample(BrokerRequests.reload(), ILLEGAL_STATE, ILLEGAL_STATE),
                repeatable(BackupRequests.end(snapshot.id())),
                repeatable(BackupRequests.complete(snapshot.timeMs())),
                repeatable(BackupRequests.begin(false)),
                repeatable(DestinationRequests.create(QUEUE, "q")),
                repeatable(DestinationRequests.setProperties(QUEUE, "target", true, Map.of("maxDeliveries", "3"))),
                repeatable(DestinationRequests.list(QUEUE, "").first(1)),
                repeatable(MessageRequests.purge("q", "", false).step(start, 1)),
                repeatable(MessageRequests.move("q", MoveTarget.ofQueue("target"), "")
                        .step(start, 1)),
                repeatable(MessageRequests.reschedule("q", "", 0).step(start, 1)),
                repeatable(MessageRequests.replay(replay, "r", start, true)),
                repeatable(SubscriptionRequests.create(subscription)),
                repeatable(SubscriptionRequests.list("t").first(1)),
                repeatable(SubscriptionRequests.seek("c", "s", "t", StartPosition.AT_END)),
                repeatable(SubscriptionRequests.purge("c", "s", "", true).step(start, 1)),
                new Sample(SubscriptionRequests.delete("c", "s", false), null, NO_SUCH_SUBSCRIPTION),
                repeatable(LookupRequests.inspect("status", "", 0, 1)),
                repeatable(LookupRequests.locate(TOPIC, "t", "ID:1", 0)),
                new Sample(schedule, null, ILLEGAL_STATE),
                new Sample(ScheduleRequests.delete("n"), null, ILLEGAL_STATE),
                new Sample(DestinationRequests.delete(QUEUE, "target", false), null, NO_SUCH_DESTINATION),
                new Sample(BrokerRequests.closeConnection(connection), null, CLOSED),
                new Sample(
                        BrokerRequests.reconcileShard(0, ShardMap.first(1, "epona://a"), false),
                        ILLEGAL_STATE,
                        ILLEGAL_STATE),
                new Sample(BrokerRequests.setShardTask(1, null), ILLEGAL_STATE, ILLEGAL_STATE),
                repeatable(HandoverRequests.take(BacklogSelection.OPEN_TRANSFER, BacklogReceipt.NONE)),
                repeatable(HandoverRequests.put(TransferFragment.NONE, 1)),
                repeatable(BrokerRequests.setShardMap(
                        0, ShardMap.first(1, EponaUri.parse(uri()).address()))));
    }

    private static Sample repeatable(AdminRequest<?> request) {
        return new Sample(request, null, null);
    }

    private List<? extends AdminRequest<?>> requests() throws JMSException {
        return samples("", new BackupSnapshot(0, false, 0, 0, 0, 0)).stream()
                .map(Sample::request)
                .toList();
    }

    private static Element frameOf(AdminRequest<?> request) {
        NioBuffer buffer = NioBuffer.allocate(1024);
        request.encoding().encode(1, buffer, 0, new MessageHeaderEncoder());
        return SCHEMA.get(new MessageHeaderDecoder().wrap(buffer, 0).templateId());
    }

    private static Set<String> names(Stream<Element> frames) {
        return new TreeSet<>(frames.map(frame -> frame.getAttribute("name")).toList());
    }

    @Test
    void shouldDefineEveryAdministrativeRequestOfTheSchema() throws Exception {
        assertEquals(
                names(SCHEMA.values().stream()),
                names(requests().stream().map(AdminRequestDefinitionsTest::frameOf)),
                "define the request, and add it to the samples");
    }

    @Test
    void shouldRequireTheVersionThatIntroducedTheFrame() throws Exception {
        for (AdminRequest<?> request : requests()) {
            String since = frameOf(request).getAttribute("sinceVersion");
            assertEquals(
                    since.isEmpty() ? Protocol.MIN_VERSION : Math.max(Protocol.MIN_VERSION, Integer.parseInt(since)),
                    request.minVersion(),
                    request.description());
        }
    }

    @Test
    void shouldListATextForEachVariableLengthField() throws Exception {
        for (AdminRequest<?> request : requests()) {
            assertEquals(
                    frameOf(request).getElementsByTagName("data").getLength(),
                    request.texts().size(),
                    request.description());
        }
    }

    @Test
    void shouldRespondToEveryRequestAndToItsRepetition() throws Exception {
        ResumableConnection link = ResumableConnection.connect(
                new BrokerUriAndCredentials(EponaUri.parse(uri()), Credentials.of(null, null)), _ -> {});
        try (Connection other = connect("other")) {
            link.handshake("");
            AdminRequestSender sender = link.openSession(false).administration();
            for (Sample sample : samples(idOf(other), sender.call(BackupRequests.begin(false)))) {
                assertOutcome(sample.first(), sender, sample.request());
                assertOutcome(sample.repeated(), sender, sample.request());
            }
        } finally {
            link.close();
        }
    }

    private String idOf(Connection connection) throws JMSException {
        Map<Object, Object> ids = new HashMap<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.forEachRow("connections", "", row -> ids.put(row.get("clientId"), row.get("connection")));
        }
        return (String) ids.get(connection.getClientID());
    }

    private static void assertOutcome(ErrorCode expected, AdminRequestSender sender, AdminRequest<?> request) {
        String code = null;
        String text = request.description();
        try {
            assertTrue(sender.call(request) != null || request.response() == Void.class, text);
        } catch (JMSException e) {
            code = e.getErrorCode();
            text += ": " + e.getMessage();
        }
        assertEquals(expected == null ? null : expected.label(), code, text);
    }
}
