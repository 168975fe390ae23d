package io.epona.jms.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class FetchEventTest {
    /** The events that lead from a state with this property to one without. */
    private static Set<FetchEvent> eventsEnding(Predicate<FetchState> property) {
        Set<FetchEvent> events = EnumSet.noneOf(FetchEvent.class);
        for (FetchEvent event : FetchEvent.values()) {
            for (FetchState state : FetchState.values()) {
                FetchState next = event.nextState(state);
                if (next != null && property.test(state) && !property.test(next)) {
                    events.add(event);
                }
            }
        }
        return events;
    }

    @Test
    void shouldGetCreditOnlyByAGrant() {
        assertEquals(Set.of(FetchEvent.GRANT), eventsEnding(state -> !state.hasCredit()));
    }

    @Test
    void shouldEndAReturnOnlyWithItsResponse() {
        Set<FetchEvent> responses = Set.of(FetchEvent.RELEASED, FetchEvent.NOTHING_RELEASED);

        assertEquals(responses, eventsEnding(FetchState::isReturning));
        assertEquals(responses, eventsEnding(state -> state == FetchState.WITHHOLDING));
    }

    @Test
    void shouldCatchUpOnlyByAnEmptyPoll() {
        assertEquals(Set.of(FetchEvent.NOTHING_FOUND), eventsEnding(state -> state != FetchState.CAUGHT_UP));
    }
}
