package io.epona.jms.admin;

import io.epona.protocol.report.Merged;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.RowComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the shards' rows of one report, as the {@link Merged} annotations of its record say. It works on received
 * rows, so that the columns of a newer broker are kept. One thread.
 */
final class ShardRowMerger {
    private final List<String> keyColumns = new ArrayList<>();
    private final Map<String, Merged.Rule> rules = new HashMap<>();
    private final Map<List<Object>, Map<String, Object>> byKey = new LinkedHashMap<>();

    ShardRowMerger(ReportType<?> type) {
        for (RowComponent column : type.rowType().columns()) {
            Merged merged = column.annotation(Merged.class);
            if (merged != null) {
                rules.put(column.name(), merged.value());
                if (merged.value() == Merged.Rule.KEY) {
                    keyColumns.add(column.name());
                }
            }
        }
    }

    void add(Map<String, Object> row) {
        byKey.merge(keyColumns.stream().map(row::get).toList(), new LinkedHashMap<>(row), (known, other) -> {
            known.replaceAll((column, value) -> combine(column, value, other.get(column)));
            return known;
        });
    }

    /** Returns the merged rows, in the order in which they first appeared. */
    Collection<Map<String, Object>> rows() {
        return byKey.values();
    }

    /** @param other null if that shard lacks the column */
    private Object combine(String column, Object value, Object other) {
        if (value instanceof Long number && other instanceof Long more) {
            return switch (rules.getOrDefault(column, Merged.Rule.SUM)) {
                case KEY -> number;
                case SUM -> number + more;
                case MAX -> Math.max(number, more);
                case MIN -> Math.min(number, more);
            };
        }
        return other != null && (value.equals(false) || value.equals("")) ? other : value;
    }
}
