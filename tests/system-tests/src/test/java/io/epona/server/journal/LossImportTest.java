package io.epona.server.journal;

import static io.epona.server.journal.TwoSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import puts each lost message where it is missing and nowhere else, and rejects a report that does not fit. */
@Full
class LossImportTest {
    private static final int SEGMENT = 1 << 20;

    @TempDir
    private Path root;

    @ParameterizedTest(name = "length={0}")
    @ValueSource(ints = {1, TwoSites.TRANSACTION_LIMIT})
    void shouldImportOnlyIntoTheSubscriptionsThatLackAMessage(int length) throws Exception {
        try (TwoSites sites = new TwoSites(root, SEGMENT)) {
            sites.start();
            loseNews(sites, length);
            sites.promote();
            String uri = sites.standby.uri();
            Path loss = root.resolve("loss");
            expect(0, "", "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data, "--to", loss);
            try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
                subscribe(context, "newer").close();
                JMSConsumer live = context.createConsumer(context.createTopic("news"));

                importLost(0, "imported=6 leftOut=0", loss, "--url=" + uri);
                importLost(0, "imported=0 leftOut=6", loss, "--url=" + uri);
                expect(1, "add --once", "journal", "import", "--url=" + uri, "--file", loss.resolve("lost.jsonl"));

                context.createProducer().setJMSType("end").send(context.createTopic("news"), "");
                assertEquals("", typesUpToEnd(live));
            }
            expect(0, " lost=0 ", "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data);
            sites.standby.stop();
            expect(1, "add --once", "journal", "import", sites.standby.data, "--file", loss.resolve("lost.jsonl"));
            sites.standby.start();
            try (JMSContext context = new EponaConnectionFactory(sites.standby.uri()).createContext()) {
                assertEquals("abc", typesUpToEnd(subscribe(context, "slow")));
                assertEquals("bc", typesUpToEnd(subscribe(context, "fast")));
                assertEquals("", typesUpToEnd(subscribe(context, "newer")));
                assertEquals("abc", typesUpToEnd(context.createConsumer(context.createQueue("audit"))));
            }
        }
    }

    private static void loseNews(TwoSites sites, int length) throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(sites.primary.uri()).createContext();
                EponaAdmin admin = EponaAdmin.connect(sites.primary.uri())) {
            Topic news = context.createTopic("news");
            admin.setTopicProperties("news", true, Map.of("route.audit", "copy queue://audit"));
            subscribe(context, "slow").close();
            JMSConsumer fast = subscribe(context, "fast");
            sites.awaitShipped();
            sites.standby.stop();
            for (String type : List.of("a", "b", "c")) {
                context.createProducer().setJMSType(type).send(news, "x".repeat(length));
            }
            assertEquals("a", fast.receive(TwoSites.TIMEOUT_MS).getJMSType());
        }
    }

    @Test
    void shouldRejectAWrongMarkAndTheOldSite() throws Exception {
        try (TwoSites sites = new TwoSites(root, SEGMENT)) {
            sites.start();
            for (int i = 0; i < 3; i++) {
                sites.awaitShipped();
            }
            sites.standby.stop();
            long mark = Long.parseLong(sites.mark());
            // Going back to this copy has the effect of records that were shipped, and have never arrived.
            Path journal = sites.standby.data.resolve("journal");
            Path copy = Files.createDirectory(root.resolve("copy"));
            for (String name : journal.toFile().list()) {
                Files.copy(journal.resolve(name), copy.resolve(name));
            }
            sites.standby.start();
            sites.awaitShipped();
            sites.standby.stop();
            long shipped = Long.parseLong(sites.mark());
            Files.move(journal, root.resolve("later"));
            Files.move(copy, journal);
            TwoSites.await(
                    () -> {
                        sites.churn(1, 1);
                        return sites.primary.status().mark().sequence() > shipped + 5;
                    },
                    sites.primary::status);
            long last = sites.primary.status().mark().sequence();
            sites.promote();
            Path old = sites.primary.data;
            Path wrong = root.resolve("wrong");

            expect(1, "beyond this mark", "site", "loss-report", old, "--mark", 1);
            expect(1, "never sent this mark", "site", "loss-report", old, "--mark", last);
            expect(0, "", "site", "loss-report", old, "--mark", shipped, "--to", wrong);
            importLost(1, "forcedMark=" + mark, wrong, "--url=" + sites.standby.uri());
            sites.standby.stop();
            importLost(1, "wrong --mark", wrong, sites.standby.data);
            importLost(1, "this is the old site", wrong, old);
        }
    }

    @Test
    void shouldKeepTheLinesOfOnePublicationApartAndNameADeletedSubscription() throws Exception {
        try (EponaBroker broker = start(EponaBroker.builder());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            // The odd line moves the end of a transaction between two lines of a publication.
            writeLost(line(1, "slow")
                    + IntStream.range(2, 202)
                            .mapToObj(number -> line(number, "slow") + line(number, "fast"))
                            .collect(Collectors.joining()));
            JMSConsumer slow = subscribe(context, "slow");
            importLost(1, "miss a subscription", root, "--url=" + broker.uri());
            JMSConsumer fast = subscribe(context, "fast");

            importLost(0, "imported=401 leftOut=0", root, "--url=" + broker.uri());
            importLost(0, "imported=0 leftOut=401", root, "--url=" + broker.uri());

            Message forwarded = slow.receive(TwoSites.TIMEOUT_MS);
            context.createProducer().setJMSType("end").send(context.createTopic("news"), forwarded);
            assertEquals("m".repeat(200), typesUpToEnd(slow));
            assertEquals("m".repeat(200), typesUpToEnd(fast));
        }
    }

    @Test
    void shouldLetOnlyAnAdministratorChooseSubscriptions() throws Exception {
        Path users = root.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "shop", "shop");
        Path rights = Files.writeString(root.resolve("rights.txt"), "allow shop send,create topic://#");
        Path password = Files.writeString(root.resolve("password.txt"), HttpBrokerFixture.PASSWORD);
        String property = "\"properties\":{\"JMS_Epona_ImportTargets\":{\"string\":\"\"}},";
        Path file = writeLost("{" + property + line(1, "slow").substring(1));
        try (EponaBroker broker = start(EponaBroker.builder().users(users).rights(rights))) {
            expect(
                    1,
                    "administer",
                    "journal",
                    "import",
                    "--messages-only",
                    "--file=" + file,
                    "--url=" + broker.uri(),
                    "--user=shop",
                    "--password-file=" + password);
        }
    }

    @Test
    void shouldLetASenderImportOnlyWhereNoSubscriptionGetsADuplicate() throws Exception {
        Path users = root.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "shop", "monitor");
        HttpBrokerFixture.addUser(users, "desk", "desk");
        Path rights = Files.writeString(
                root.resolve("rights.txt"),
                "allow monitor,desk send,create,receive topic://#\nallow desk administer topic://news");
        Path password = Files.writeString(root.resolve("password.txt"), HttpBrokerFixture.PASSWORD);
        String file = "--file=" + writeLost(line(1, "slow"));
        String login = "--password-file=" + password;
        try (EponaBroker broker = start(EponaBroker.builder().users(users).rights(rights));
                JMSContext context =
                        new EponaConnectionFactory(broker.uri()).createContext("shop", HttpBrokerFixture.PASSWORD)) {
            String url = "--url=" + broker.uri();
            JMSConsumer slow = subscribe(context, "slow");
            expect(1, "need the permission", "journal", "import", file, url, login, "--user=shop", "--exact-targets");
            expect(1, "grant the permission", "journal", "import", file, url, login, "--user=shop", "--once");
            expect(0, "imported=1", "journal", "import", file, url, login, "--user=shop");
            JMSConsumer newer = subscribe(context, "newer");
            expect(1, "need the permission", "journal", "import", file, url, login, "--user=shop");
            expect(0, "imported=1", "journal", "import", file, url, login, "--user=desk");

            context.createProducer().setJMSType("end").send(context.createTopic("news"), "");
            assertEquals("mm", typesUpToEnd(slow));
            assertEquals("", typesUpToEnd(newer));
        }
    }

    private EponaBroker start(BrokerBuilder builder) throws Exception {
        return builder.dataDirectory(root.resolve("data")).port(0).start();
    }

    private static String line(int number, String subscription) {
        return "{\"destination\":\"topic://news\",\"type\":\"m\",\"bodyKind\":\"empty\",\"number\":" + number
                + ",\"subscriptions\":[{\"clientId\":\"\",\"shared\":true,\"name\":\"" + subscription + "\"}]}\n";
    }

    private Path writeLost(String lines) throws IOException {
        String end = "{\"record\":\"end\",\"lossReport\":{\"deploymentId\":1,\"epoch\":1,\"mark\":1,\"shard\":-1}}";
        return Files.writeString(root.resolve("lost.jsonl"), "{\"epona\":\"messages\",\"version\":2}\n" + lines + end);
    }

    private static void importLost(int exitCode, String text, Path report, Object target) {
        expect(exitCode, text, "journal", "import", "--once", target, "--file", report.resolve("lost.jsonl"));
    }

    private static JMSConsumer subscribe(JMSContext context, String name) {
        return context.createSharedDurableConsumer(context.createTopic("news"), name);
    }

    private static String typesUpToEnd(JMSConsumer consumer) throws JMSException {
        StringBuilder types = new StringBuilder();
        while (!types.toString().endsWith("end")) {
            types.append(consumer.receive(TwoSites.TIMEOUT_MS).getJMSType());
        }
        return types.toString().replace("end", "");
    }
}
