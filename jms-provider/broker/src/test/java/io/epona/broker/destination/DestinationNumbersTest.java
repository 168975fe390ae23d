package io.epona.broker.destination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DestinationNumbersTest {
    private final DestinationNumbers numbers = new DestinationNumbers();

    @Test
    void shouldPassOverTheNumbersOfDeletedDestinations() {
        for (int number : new int[] {3, 5, 1_000_000}) {
            numbers.add(new MessageQueue(number, "q" + number, true, _ -> {}));
            numbers.resumeAfter(number);
        }

        numbers.remove(5);

        assertEquals(
                List.of(3, 1_000_000, 0, 0),
                Stream.of(-1L, 3L, 1_000_000L, 1L << 32).map(numbers::after).toList());
    }

    @Test
    void shouldRejectACreationBeforeANumberCouldBeReused() throws RequestRejectedException {
        numbers.resumeAfter(DestinationNumbers.LIMIT - 1);
        numbers.checkRoom();

        numbers.resumeAfter(DestinationNumbers.LIMIT);

        assertThrows(RequestRejectedException.class, numbers::checkRoom);
    }
}
