package io.epona.tools.transfer;

import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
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

    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", HexFormat.of().toHexDigits(id));
        fields.put("sequence", sequence);
        List<Object> rejected = new ArrayList<>();
        rejections.forEach(
                (number, code) -> rejected.add(new TreeMap<>(Map.of("sequence", number, "code", code.number()))));
        if (!rejected.isEmpty()) {
            fields.put("rejected", rejected);
        }
        return fields;
    }
}
