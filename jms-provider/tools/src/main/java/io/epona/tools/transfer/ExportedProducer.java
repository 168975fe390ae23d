package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last sequence of a session or a replay, by which the broker detects what it repeats after a reconnect.
 *
 * @param rejections the rejected sequences
 */
public record ExportedProducer(long id, long sequence, Map<Long, ErrorCode> rejections) {
    private static final int MAX_CODE = 0xFFFF;

    static ExportedProducer of(ImportedFields fields) throws InvalidImportException {
        Map<Long, ErrorCode> rejections = new TreeMap<>();
        for (ImportedFields rejection : fields.objects("rejected")) {
            rejections.put(rejection.number("sequence", 0), ErrorCode.of(rejection.number("code", 0, MAX_CODE)));
        }
        return new ExportedProducer(
                ImportedFields.parseId("id", fields.requiredText("id")), fields.number("sequence", 0), rejections);
    }

    Row row() {
        List<Rejection> rejected = new ArrayList<>();
        rejections.forEach((number, code) -> rejected.add(new Rejection(code.number(), number)));
        return new Columns(HexFormat.of().toHexDigits(id), sequence, rejected);
    }

    private record Columns(
            String id,
            long sequence,
            @Column(omit = IF_EMPTY) List<Rejection> rejected) implements Row {}

    private record Rejection(int code, long sequence) implements Row {}
}
