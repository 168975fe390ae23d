package io.epona.protocol.reason;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.protocol.reason.MoveBlocker.Kind;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.wire.TransferOutcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts are spelled out as older brokers send them, so that a changed constant fails here. */
class ReasonTextsTest {
    private static final String COUNTS = " messages=3 delayed=0 consumers=1";

    private static MoveBlocker decode(String text) {
        return ReasonTexts.blockerOf(BacklogOffer.blockedBy(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eu.orders",
                "two words\nand a line",
                "orders shard=2",
                "orders" + COUNTS,
                "orders reason=\"target has no such subscription\""
            })
    void shouldFindTheExactNameOfAMissingDestination(String name) {
        String ids = "duplicate ids destination=";
        String noQueue = " reason=\"target has no such queue\"";
        DefinitionKey queue = DefinitionKey.ofDestination(name, true);

        assertEquals(
                queue,
                decode("backlog destination=queue://" + name + COUNTS + noQueue).destination());
        assertEquals(
                queue, decode(ids + "queue://" + name + " shard=1" + noQueue).destination());
        assertEquals(
                DefinitionKey.ofDestination(name, false),
                decode(ids + "topic://" + name + " shard=1 reason=\"target has no such topic\"")
                        .destination());
    }

    @ParameterizedTest
    @CsvSource({
        "queue://orders, target has no such queue, MISSING_DESTINATION",
        "topic://prices subscription=billing, target has no such subscription, MISSING_SUBSCRIPTION",
        "queue://target has no such queue, a message is in flight, OTHER",
        "queue://target has no such subscription, a message is in flight, OTHER"
    })
    void shouldDecodeABacklogsBlockerByItsReasonAlone(String destination, String reason, Kind expected) {
        String text = "backlog destination=" + destination + COUNTS + " reason=\"" + reason + '"';

        assertEquals(expected, decode(text).kind());
        assertEquals(text, decode(text).text());
    }

    @Test
    void shouldFindNoBlockerInAnEmptyText() {
        assertNull(ReasonTexts.blockerOf(BacklogOffer.COMPLETE));
        assertNull(ReasonTexts.blockerOf(1, BacklogReceipt.NONE));
    }

    @ParameterizedTest
    @CsvSource({"disk is full, DISK_FULL", "broker is no shard, OTHER"})
    void shouldDecodeWhyATargetIsNotReady(String reason, Kind expected) {
        assertEquals(
                new MoveBlocker(expected, "shard=1 reason=\"" + reason + '"'),
                ReasonTexts.blockerOf(1, new BacklogReceipt(0, TransferOutcome.REFUSED, 0, reason)));
    }

    @ParameterizedTest
    @CsvSource({
        "transaction, xid=1, OPEN_TRANSACTION",
        "temporary, connection=1, TEMPORARY_DESTINATION",
        "backlog, destination=topic://prices" + COUNTS + " catchingUp=true, CATCHING_UP",
        "backlog, destination=queue://orders catchingUp=true" + COUNTS + ", OTHER",
        "schedule, name=nightly catchingUp=true, OTHER",
        "handover, estimatedLeft=10, IN_PROGRESS",
        "handover, estimatedLeft=0, FINISHING",
        "unknown, kind of a newer broker, OTHER"
    })
    void shouldDecodeARowOfTheBacklogReport(String kind, String subject, Kind expected) {
        assertEquals(
                new MoveBlocker(expected, kind + " " + subject),
                ReasonTexts.blockerOf(new ShardBacklogRow(kind, subject)));
    }

    @ParameterizedTest
    @CsvSource({
        "EPONA-2003 send timed out, BACKPRESSURE",
        "EPONA-2004 disk is full, BACKPRESSURE",
        "EPONA-2011 too many consumers, BACKPRESSURE",
        "EPONA-2004 retrying cannot help: too many sessions, OTHER",
        "EPONA-2004 queue is full: destination=retrying cannot help: x, BACKPRESSURE",
        "EPONA-1019 key has moved to another shard while the message was in transit, BACKPRESSURE",
        "EPONA-1019 map was changed meanwhile: version=2 expected=1, MAP_CHANGED",
        "EPONA-1019 destination is partitioned: destination=map was changed meanwhile, OTHER",
        "EPONA-5003 map was changed meanwhile, OTHER",
        "no such branch, OTHER",
        ", OTHER"
    })
    void shouldDecodeARejection(String message, RejectionKind expected) {
        assertEquals(expected, ReasonTexts.rejectionOf(message));
    }
}
