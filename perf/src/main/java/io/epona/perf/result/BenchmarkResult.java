package io.epona.perf.result;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one measurement, with everything needed to reproduce it.
 *
 * @param label the name in tables and plots
 * @param startedAt start time in UTC
 * @param arguments the command line
 * @param provider the provider's jars, broker settings and address
 * @param workload the workload settings
 * @param machine the machine description
 * @param throughput messages per second
 * @param sends send latencies
 * @param deliveries end-to-end latencies
 * @param deliveryCheck whether every message arrived once and in order
 * @param broker the broker's resource usage, if the harness started it
 * @param warmUp the length of the warm-up
 * @param cpu the CPU time per message
 * @param quietDeliveries end-to-end latencies on the quiet queue; empty if there was none
 * @param seconds the latencies over time, without the seconds in which none ended
 */
public record BenchmarkResult(
        String label,
        String startedAt,
        List<String> arguments,
        Map<String, Object> provider,
        Map<String, Object> workload,
        Map<String, Object> machine,
        Throughput throughput,
        LatencySummary sends,
        LatencySummary deliveries,
        DeliveryCheckResult deliveryCheck,
        Map<String, Object> broker,
        WarmUpResult warmUp,
        CpuCost cpu,
        LatencySummary quietDeliveries,
        List<LatencySecond> seconds) {
    /** The {@link #caveat} of a measurement on an overloaded machine. */
    public static final String OVERLOADED = "OVERLOADED";

    /** The {@link #caveat} of a measurement whose client has confirmed sends before the broker. */
    public static final String EARLY_CONFIRMATIONS = "EARLY CONFIRMATIONS";

    /** The field of {@link #provider} that is true in that case. */
    public static final String CONFIRMS_EARLY = "confirmsEarly";

    private static final String FORMAT = "epona-perf-run/1";

    /** Whether the figures may be quoted. */
    public boolean isQuotable() {
        return caveat().isEmpty() && !warmUp.isCutShort();
    }

    /** A short table label for what went wrong in the measurement after its warm-up; empty if nothing did. */
    public String caveat() {
        if (!deliveryCheck.isGood()) {
            return "NOT VERIFIED";
        }
        if (throughput.isMissed()) {
            return "MISSED RATE";
        }
        if (confirmsEarly()) {
            return EARLY_CONFIRMATIONS;
        }
        return warmUp.isOverloaded() ? OVERLOADED : "";
    }

    /** Whether the send latencies leave out the broker. */
    public boolean confirmsEarly() {
        return Boolean.TRUE.equals(provider.get(CONFIRMS_EARLY));
    }

    /** Returns this result under another name. */
    public BenchmarkResult withLabel(String otherLabel) {
        return new BenchmarkResult(
                otherLabel,
                startedAt,
                arguments,
                provider,
                workload,
                machine,
                throughput,
                sends,
                deliveries,
                deliveryCheck,
                broker,
                warmUp,
                cpu,
                quietDeliveries,
                seconds);
    }

    /** The durability of a send when the provider confirmed it. */
    public String durability() {
        return Boolean.FALSE.equals(workload.get("persistent"))
                ? "nothing: non-persistent"
                : String.valueOf(provider.getOrDefault("durability", "unknown"));
    }

    /** Returns the result as a JSON object. */
    public Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("format", FORMAT);
        map.put("label", label);
        map.put("startedAt", startedAt);
        map.put("arguments", Secrets.hideIn(arguments));
        map.put("quotable", isQuotable());
        map.put("rates", throughput.toMap());
        map.put("sendLatency", sends.toMap());
        map.put("endToEndLatency", deliveries.toMap());
        map.put("quietQueueLatency", quietDeliveries.toMap());
        map.put("cpuPerMessage", cpu.toMap());
        map.put("warmUp", warmUp.toMap());
        map.put("verification", Secrets.hideIn(deliveryCheck.toMap()));
        map.put("workload", workload);
        map.put("provider", Secrets.hideIn(provider));
        map.put("broker", broker);
        map.put("machine", machine);
        map.put("seconds", seconds.stream().map(LatencySecond::toMap).toList());
        return map;
    }

    /** @throws IllegalArgumentException if the object is not a result of this harness */
    public static BenchmarkResult of(JsonFieldReader fields) {
        if (!FORMAT.equals(fields.text("format"))) {
            throw new IllegalArgumentException(
                    "not a result of this harness: format=" + fields.text("format") + " expected=" + FORMAT);
        }
        return new BenchmarkResult(
                fields.text("label"),
                fields.text("startedAt"),
                fields.texts("arguments"),
                fields.object("provider").map(),
                fields.object("workload").map(),
                fields.object("machine").map(),
                Throughput.of(fields.object("rates")),
                LatencySummary.of(fields.object("sendLatency")),
                LatencySummary.of(fields.object("endToEndLatency")),
                DeliveryCheckResult.of(fields.object("verification")),
                fields.object("broker").map(),
                // Files of earlier versions lack these fields.
                fields.has("warmUp") ? WarmUpResult.of(fields.object("warmUp")) : new WarmUpResult(0, false, 0, 0),
                fields.has("cpuPerMessage") ? CpuCost.of(fields.object("cpuPerMessage")) : new CpuCost(0, 0),
                fields.has("quietQueueLatency")
                        ? LatencySummary.of(fields.object("quietQueueLatency"))
                        : LatencySummary.empty(),
                fields.has("seconds")
                        ? fields.objects("seconds").stream()
                                .map(LatencySecond::of)
                                .toList()
                        : List.of());
    }

    /** Reads a file that {@link #writeTo} wrote. */
    public static BenchmarkResult read(Path file) throws IOException {
        return of(new JsonFieldReader(file.toString(), JsonCodec.readFile(file)));
    }

    /** Writes the result file, creating its parent directories. */
    public void writeTo(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, JsonCodec.write(toMap()));
    }
}
