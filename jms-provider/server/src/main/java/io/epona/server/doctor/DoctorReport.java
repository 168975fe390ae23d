package io.epona.server.doctor;

import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.monitor.HealthFinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The facts and findings that {@code epona doctor} collects. */
final class DoctorReport {
    private final Map<String, Object> facts = new LinkedHashMap<>();
    private final List<HealthFinding> findings = new ArrayList<>();

    private record Columns(@Inline Map<String, Object> facts, List<HealthFinding> findings) implements Row {}

    /** @param value a string, number or boolean; null if it is not available on this system */
    void addFact(String name, Object value) {
        if (value != null) {
            facts.put(name, value);
        }
    }

    void addFinding(String subject, String problem, String remedy) {
        findings.add(new HealthFinding(subject, problem, remedy));
    }

    Row row() {
        return new Columns(facts, findings);
    }

    Map<String, Object> facts() {
        return facts;
    }

    List<HealthFinding> findings() {
        return findings;
    }
}
