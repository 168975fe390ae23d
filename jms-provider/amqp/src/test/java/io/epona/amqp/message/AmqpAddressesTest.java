package io.epona.amqp.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.gateway.message.Address;
import io.epona.protocol.wire.DestinationKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AmqpAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "orders, NONE, NONE, orders",
        "orders, TOPIC, TOPIC, orders",
        "queue://a%20b, NONE, QUEUE, a%20b",
        "topic://prices, NONE, TOPIC, prices",
        "/queues/a%2Fb+%C3%A9, NONE, QUEUE, a/b+é",
        "/topics/100%, NONE, TOPIC, 100%",
        "/queues/orders, QUEUE, QUEUE, orders",
        "topic://prices, QUEUE, QUEUE, topic://prices",
        "queue://orders, TOPIC, TOPIC, queue://orders",
        "/topic/100%25, NONE, TOPIC, 100%25",
        "/queue/orders, NONE, QUEUE, orders",
        "/queued/orders, NONE, NONE, /queued/orders",
        "$temp.1, NONE, NONE, $temp.1",
    })
    void shouldParse(String address, DestinationKind capability, DestinationKind kind, String name) {
        assertEquals(new Address(kind, name), AmqpAddresses.parse(address, capability));
    }

    @ParameterizedTest
    @CsvSource({
        "TOPIC, prices, prices",
        "QUEUE, $temp.1, $temp.1",
        "QUEUE, /queues/x, queue:///queues/x",
        "TOPIC, queue://x, topic://queue://x",
    })
    void shouldFormatWhatItParses(DestinationKind kind, String name, String address) {
        assertEquals(address, AmqpAddresses.format(new Address(kind, name)));
        assertEquals(new Address(kind, name), AmqpAddresses.parse(address, kind));
    }
}
