package io.epona.server.cluster;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.BatchRange;
import io.epona.cluster.NodeInspection;
import io.epona.protocol.text.TextLineReader;
import io.epona.server.text.JsonObjectParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.exc.StreamReadException;

/**
 * Chooses the node from which to recover after a lost majority, among the results of
 * {@code epona cluster inspect --json}.
 */
final class SurvivorChoice {
    private SurvivorChoice() {}

    /**
     * The outcome of a comparison.
     *
     * @param compared the number of results, including those without data
     */
    record Choice(Candidate survivor, int compared, List<String> withoutData) {}

    /**
     * One line of a result.
     *
     * @param file that has the line, and so stands for the machine
     * @param members 0 if that is not known
     */
    record Candidate(Path file, NodeInspection files, long members) {
        boolean isDiverged() {
            return String.valueOf(files.directory().getFileName()).startsWith("diverged-");
        }

        boolean has(BatchId batch) {
            return files.committed().equals(batch)
                    || files.raftLog().stream()
                            .anyMatch(
                                    range -> range.first().compareTo(batch) <= 0 && batch.compareTo(range.last()) <= 0);
        }
    }

    /**
     * The survivor has the latest batch that any node knows as committed, and the most after it. The latest batch alone
     * does not decide, because a Raft log with a later term can lack confirmed messages.
     *
     * @throws IOException if a file is unreadable or empty, or they are of different clusters
     */
    static Choice among(List<Path> results) throws IOException {
        List<Path> distinct = results.stream().map(Path::normalize).distinct().toList();
        List<Candidate> all = new ArrayList<>();
        List<String> withoutData = new ArrayList<>();
        for (Path result : distinct) {
            if (!all.addAll(read(result))) {
                withoutData.add(result.toString());
            }
        }
        if (all.isEmpty()) {
            throw new IOException("none of these nodes has data: files=" + withoutData);
        }
        return new Choice(best(all), distinct.size(), withoutData);
    }

    private static Candidate best(List<Candidate> all) throws IOException {
        List<Candidate> candidates = ofOneCluster(all);
        BatchId committed = candidates.stream()
                .map(candidate -> candidate.files().committed())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return candidates.stream()
                .filter(candidate -> candidate.has(committed))
                .max(Comparator.comparing((Candidate each) -> each.files().last())
                        .thenComparing(each -> each.files().problems().isEmpty())
                        .thenComparing(each -> !each.isDiverged()))
                .orElseThrow();
    }

    /** Diverged files may be those of another broker, and count only if they have the id of the current ones. */
    private static List<Candidate> ofOneCluster(List<Candidate> all) throws IOException {
        List<Candidate> identified =
                all.stream().filter(each -> each.files().clusterId() != 0).toList();
        boolean hasCurrent = identified.stream().anyMatch(each -> !each.isDiverged());
        Map<Long, Path> clusters = new LinkedHashMap<>();
        identified.stream()
                .filter(each -> !hasCurrent || !each.isDiverged())
                .forEach(each -> clusters.putIfAbsent(each.files().clusterId(), each.file()));
        if (clusters.size() > 1) {
            throw new IOException(
                    "results are of different clusters; give only those of one: files=" + clusters.values());
        }
        return all.stream()
                .filter(each ->
                        clusters.isEmpty() || clusters.containsKey(each.files().clusterId()))
                .toList();
    }

    /** An empty file is that of an inspection that has failed, whose node may have the most. */
    private static List<Candidate> read(Path file) throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        JsonObjectParser parser = new JsonObjectParser();
        boolean hasNoData = false;
        try {
            for (String line : TextLineReader.all(file)) {
                if (line.isBlank()) {
                    continue;
                }
                Map<String, Object> fields = parser.parse(line);
                if (fields.containsKey("noData")) {
                    hasNoData = true;
                } else {
                    long members = fields.get("members") instanceof Long count ? count : 0;
                    candidates.add(new Candidate(file, inspection(fields), members));
                }
            }
        } catch (StreamReadException | IllegalArgumentException e) {
            throw new IOException("file is no result of epona cluster inspect --json: file=" + file, e);
        }
        if (candidates.isEmpty() && !hasNoData) {
            throw new IOException(
                    "result is empty; inspect that node again, or leave it out if it has no data: file=" + file);
        }
        return candidates;
    }

    private static NodeInspection inspection(Map<String, Object> line) {
        List<?> ranges = field(line, "raftLog", List.class);
        List<?> problems = field(line, "problems", List.class);
        return new NodeInspection(
                Path.of(field(line, "directory", String.class)),
                HexFormat.fromHexDigitsToLong(field(line, "clusterId", String.class)),
                batch(line, "committed"),
                ranges.stream()
                        .map(range -> new BatchRange(batch(range, "first"), batch(range, "last")))
                        .toList(),
                problems.stream().map(String::valueOf).toList());
    }

    private static BatchId batch(Object parent, String name) {
        Object batch = field(parent, name, Object.class);
        return new BatchId(field(batch, "term", Long.class), field(batch, "batch", Long.class));
    }

    private static <T> T field(Object parent, String name, Class<T> type) {
        if (parent instanceof Map<?, ?> fields && type.isInstance(fields.get(name))) {
            return type.cast(fields.get(name));
        }
        throw new IllegalArgumentException("field is missing or invalid: field=" + name);
    }
}
