package io.epona.server.shell;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads a broker's reports. Code that looks at columns takes records. Code that only prints rows takes them as
 * received, so that it shows exactly the columns of the broker's release. All methods block.
 */
public final class BrokerReports {
    private BrokerReports() {}

    /** Passes on each row as a record, page by page. */
    public static <R extends Row> void forEach(
            EponaAdmin admin, ReportType<R> type, String about, Consumer<? super R> consumer) throws JMSException {
        admin.forEachRow(type.name(), about, type.reading(consumer));
    }

    /** Returns all rows as records. */
    public static <R extends Row> List<R> list(EponaAdmin admin, ReportType<R> type, String about) throws JMSException {
        List<R> rows = new ArrayList<>();
        forEach(admin, type, about, rows::add);
        return rows;
    }

    /** Returns the rows of one shard as records. */
    public static <R extends Row> List<R> list(Shards shards, int shard, ReportType<R> type) throws JMSException {
        List<R> rows = new ArrayList<>();
        shards.forEachRow(shard, type.name(), "", type.reading(rows::add));
        return rows;
    }

    /** Returns all rows as received. */
    public static List<Map<String, Object>> received(EponaAdmin admin, ReportType<?> type, String about)
            throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.forEachRow(type.name(), about, rows::add);
        return rows;
    }
}
