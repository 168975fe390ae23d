package io.epona.broker.site.link;

import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes the rows of a report. Each value has its column's name, so that releases may differ in their columns. */
final class RowCodec {
    /** The type of a column's value. The ordinals are sent. */
    private enum ValueType {
        NUMBER,
        FLAG,
        TEXT
    }

    private RowCodec() {}

    static BlockWriter encode(List<? extends Row> rows) {
        return new BlockWriter()
                .list(
                        rows,
                        row -> new BlockWriter().list(List.copyOf(row.toMap().entrySet()), RowCodec::encodeColumn));
    }

    private static BlockWriter encodeColumn(Map.Entry<String, Object> column) {
        BlockWriter block = new BlockWriter().text(column.getKey());
        return switch (column.getValue()) {
            case Number number -> block.constant(ValueType.NUMBER).number(number.longValue());
            case Boolean flag -> block.constant(ValueType.FLAG).flag(flag);
            case null, default -> block.constant(ValueType.TEXT).text((String) column.getValue());
        };
    }

    static <R extends Row> List<R> decode(BlockReader rows, ReportType<R> type) throws ProtocolException {
        return rows.list(row -> {
            Map<String, Object> columns = new HashMap<>();
            row.list(RowCodec::decodeColumn).forEach(columns::putAll);
            return type.read(columns);
        });
    }

    private static Map<String, Object> decodeColumn(BlockReader block) throws ProtocolException {
        String name = block.text();
        return switch (block.constant(ValueType.class)) {
            case NUMBER -> Map.of(name, block.number());
            case FLAG -> Map.of(name, block.flag());
            case TEXT -> Map.of(name, block.text());
        };
    }
}
