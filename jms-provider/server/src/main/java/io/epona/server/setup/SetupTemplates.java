package io.epona.server.setup;

import io.epona.server.text.ShellWord;
import java.nio.file.Path;

/** The content of the text files that {@code epona init} writes. */
final class SetupTemplates {
    static final String RIGHTS = """
            # Permissions by role. The first matching rule wins, and whatever no rule allows is denied.
            # The role admin may do everything, and every user may use temporary queues and topics.
            # A running broker reloads this file. See docs/operations/permissions.md.

            # The application's queues and topics, such as app.orders, with their durable subscriptions.
            allow  app  send,receive,browse,create  queue://app.#  topic://app.#

            # Their dead-letter queues.
            allow  app  receive,browse,create       queue://DLQ.app.#
            """;

    private static final String BROKER = """
            # Start with: epona run --config THIS_FILE. All settings are in docs/reference/configuration.md.

            # Paths are relative to the directory of this file.
            baseDirectory=.
            data=data

            # Clients connect here, with TLS only. The address 0.0.0.0 accepts clients from other machines.
            host=%s
            port=%s
            tls.certificate=certificates/broker.pem

            # The console, metrics and health checks, over HTTPS.
            http.host=%s
            http.port=%s

            # Every client logs in. To add a user: epona users add NAME --roles ROLE --config THIS_FILE
            users=users.txt
            rights=rights.txt

            # The pattern # matches every destination. A narrower one, as in
            # destinations.app.orders.maxDeliveries=5, inherits the keys that it does not set.

            # A message that fails is retried after 1, 2, 4 and up to 60 seconds. After ten deliveries, it
            # moves to the queue DLQ.NAME.
            destinations.#.redeliveryDelayMs=1s
            destinations.#.maxRedeliveryDelayMs=60s
            destinations.#.maxDeliveries=10

            # A limit blocks the senders of one destination before it fills the disk for all. Choose one that
            # suits your disk.
            #destinations.#.maxBytes=10GB
            """;

    private static final String CLUSTER = """

            # Each member uses its port for TCP and UDP, and the next four for UDP. Keep the members, users,
            # permissions and destination settings the same on all nodes.
            cluster.members=%s
            cluster.node=%s
            cluster.tls.certificate=certificates/broker.pem
            cluster.tls.trust=certificates/authority.pem
            """;

    private static final String ENVIRONMENT = """
            # Points the commands of a shell at the broker. Load it with: . THIS_FILE
            export EPONA_URL=%s
            export EPONA_USER=%s
            export EPONA_PASSWORD="$(tr -d '\\r' <%s)"
            """;

    private SetupTemplates() {}

    static String settings(SetupPlan plan, SetupPlan.Node node) {
        return BROKER.formatted(plan.listenAddress(node), node.port(), plan.httpListenAddress(node), node.httpPort())
                + (plan.isCluster() ? CLUSTER.formatted(plan.members(), node.number()) : "");
    }

    static String environment(String uri, String user, Path passwordFile) {
        return ENVIRONMENT.formatted(ShellWord.of(uri), user, ShellWord.of(passwordFile));
    }
}
