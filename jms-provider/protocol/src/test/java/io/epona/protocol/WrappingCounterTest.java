package io.epona.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WrappingCounterTest {
    private final WrappingCounter counter = new WrappingCounter(4);

    private static List<Integer> take(int count, IntSupplier numbers) {
        return IntStream.generate(numbers).limit(count).boxed().toList();
    }

    @Test
    void shouldContinueWithOneAfterTheMaximum() {
        assertEquals(List.of(1, 2, 3, 4, 1, 2), take(6, counter::next));
    }

    @Test
    void shouldSkipNumbersInUse() {
        assertEquals(List.of(2, 3, 2, 3), take(4, () -> counter.next(number -> number == 1 || number == 4)));
    }

    @Test
    void shouldFindTheOnlyFreeNumber() {
        assertEquals(List.of(4, 4), take(2, () -> counter.next(number -> number != 4)));
    }

    @Test
    void shouldFailIfAllNumbersAreInUse() {
        assertThrows(IllegalStateException.class, () -> counter.next(number -> true));
    }

    @Test
    void shouldListTheNumbersInUseOncePerCycle() {
        List<Integer> inUse = new ArrayList<>();
        IntSupplier numbers = () -> counter.nextUnlisted(list -> inUse.forEach(list::accept));
        assertEquals(List.of(1, 2, 3, 4), take(4, numbers));

        inUse.addAll(List.of(1, 3));
        assertEquals(2, numbers.getAsInt());
        inUse.clear();

        assertEquals(List.of(4, 1, 2, 3), take(4, numbers));
    }
}
