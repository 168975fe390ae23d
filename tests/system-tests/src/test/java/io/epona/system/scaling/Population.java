package io.epona.system.scaling;

import jakarta.jms.JMSException;
import java.util.Map;

/** The things of which a broker may have very many. Those that can meet do: each wildcard matches each topic. */
enum Population {
    /** An offline archive has the message of each. */
    TOPICS((client, i) -> {
        if (i == 0) {
            client.subscribe("prices.#", "archive", null);
        }
        client.admin.createTopic("prices." + i);
        client.send(client.topic("prices." + i));
    }),
    PATTERNS((client, i) -> client.subscribe("prices.*.region." + i + ".#", "region" + i, null)),
    DURABLE_SUBSCRIPTIONS((client, i) -> client.subscribe("prices.#", "desk" + i, "desk = 'd" + i + "'")),
    SUBSCRIBERS((client, i) -> client.listen(client.topic("prices.*"), "desk = 's" + i + "'")),
    SELECTORS((client, i) -> client.listen(client.queue("stores"), "store = 's" + i + "'")),
    REJECTED_MESSAGES((client, _) -> client.send(client.queue("parcels"), "size", "small")),
    GROUPS((client, i) -> client.holdGroup("g" + i)),
    QUEUES((client, i) -> client.send(client.queue("orders." + i))),
    ROUTES((client, i) -> client.admin.setTopicProperties(
            "feed." + i + ".#", true, Map.of("route.r", "copy queue://audit." + i + ".#"))),
    LIMITED_TOPICS((client, i) -> client.admin.setTopicProperties("capped." + i, true, Map.of("maxMessages", "10"))),
    /** Every tenth has an offline subscription, which matches all of them but selects one message. */
    LAST_VALUES((client, i) -> {
        if (i % 10 == 0) {
            client.subscribe("quotes.#", "quotes" + i, "symbol = 's" + i + "'");
        }
        client.admin.setTopicProperties("quotes." + i, true, Map.of("lastValueKey", "symbol", "maxAgeMs", "3600000"));
        client.send(client.topic("quotes." + i), "symbol", "s" + i);
    }),
    /** Only their numbers remain. */
    DELETED_TOPICS((client, i) -> {
        client.admin.createTopic("prices.deleted" + i);
        client.admin.deleteTopic("prices.deleted" + i, false);
    });

    private final Step step;

    Population(Step step) {
        this.step = step;
    }

    /** A request of a client, which is repeated with other indexes. */
    @FunctionalInterface
    interface Step {
        void run(ScalingClient client, int index) throws JMSException;
    }

    /** Adds one. The indexes count from 0. */
    void grow(ScalingClient client, int index) throws JMSException {
        step.run(client, index);
    }
}
