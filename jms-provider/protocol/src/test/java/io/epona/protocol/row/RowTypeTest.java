package io.epona.protocol.row;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowTypeTest {
    private record Size(long bytes, int count) implements Row {}

    private record Queue(
            String name,
            @Inline Size size,
            @Column("paused") boolean isPaused,
            Long limit,
            @Column(omit = IF_NULL) String reason)
            implements Row {}

    private record Listing(
            Size total,
            List<Size> sizes,
            Map<String, Size> byName,
            @Column(omit = IF_EMPTY) List<String> notes,
            @Column(omit = IF_EMPTY) int shards,
            @Inline Map<String, Object> more)
            implements Row {}

    @Test
    void shouldListColumnsInTheOrderOfTheComponents() {
        assertEquals(
                List.of("name", "bytes", "count", "paused", "limit", "reason"),
                RowType.of(Queue.class).names());
    }

    @Test
    void shouldKeepANullUnlessItsColumnIsOmitted() {
        assertEquals(
                "{name=a, bytes=1, count=2, paused=true, limit=null}",
                new Queue("a", new Size(1, 2), true, null, null).toMap().toString());
        assertEquals(
                "{name=a, paused=false, limit=3, reason=}",
                new Queue("a", null, false, 3L, "").toMap().toString());
    }

    @Test
    void shouldConvertNestedRowsAndOmitEmptyValues() {
        Size size = new Size(1, 2);

        assertEquals(
                "{total={bytes=1, count=2}, sizes=[{bytes=1, count=2}], byName={a={bytes=1, count=2}}, x=7}",
                new Listing(size, List.of(size), Map.of("a", size), List.of(), 0, Map.of("x", 7))
                        .toMap()
                        .toString());
        assertEquals(
                "{total=null, sizes=[], byName={}, notes=[n], shards=3}",
                new Listing(null, List.of(), Map.of(), List.of("n"), 3, null)
                        .toMap()
                        .toString());
    }

    @Test
    void shouldReadWhatItWrote() {
        Queue queue = new Queue("a", new Size(1, 2), true, 3L, "full");

        assertEquals(queue, RowType.of(Queue.class).read(queue.toMap()));
    }

    @Test
    void shouldReadARowWithMissingAndUnknownColumns() {
        assertEquals(
                new Queue("", new Size(0, 2), false, null, null),
                RowType.of(Queue.class).read(Map.of("count", 2L, "unknown", "x")));
    }

    @Test
    void shouldNameAColumnOfTheWrongType() {
        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class, () -> RowType.of(Size.class).read(Map.of("bytes", "many")));

        assertEquals("column has the wrong type: column=bytes expected=long found=String", e.getMessage());
    }
}
