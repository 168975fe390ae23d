package io.epona.perf.result;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of checking that every sent message arrived once and in order.
 *
 * @param sent messages passed to the provider
 * @param inDoubt sent messages whose outcome is unknown
 * @param received deliveries of this measurement's messages
 * @param lost messages confirmed but not received, counted per subscriber for a topic
 * @param doubled duplicate deliveries
 * @param reordered deliveries after a later message of the same producer, destination and priority
 * @param misrouted deliveries from the wrong destination or to the wrong selector
 * @param damaged deliveries whose body differs from what was sent
 * @param foreign deliveries of messages that this measurement did not send
 * @param splitGroups groups delivered to more than one consumer; reported but not a failure, since JMS allows it
 * @param examples a sample of the lost messages
 * @param errors exceptions in producers and consumers
 */
public record DeliveryCheckResult(
        long sent,
        long inDoubt,
        long received,
        long lost,
        long doubled,
        long reordered,
        long misrouted,
        long damaged,
        long foreign,
        long splitGroups,
        List<String> examples,
        List<String> errors) {

    /** Whether no message was lost, duplicated, reordered, misrouted or corrupted, and no client failed. */
    public boolean isGood() {
        return lost + doubled + reordered + misrouted + damaged == 0 && errors.isEmpty();
    }

    /** Returns this result with one more error. */
    public DeliveryCheckResult withError(String error) {
        List<String> all = new ArrayList<>(errors);
        all.add(error);
        return new DeliveryCheckResult(
                sent,
                inDoubt,
                received,
                lost,
                doubled,
                reordered,
                misrouted,
                damaged,
                foreign,
                splitGroups,
                examples,
                all);
    }

    /** The verdict in one line. */
    public String text() {
        if (isGood()) {
            String doubt = inDoubt == 0 ? "" : ", " + inDoubt + " in doubt";
            return "verified: " + sent + " sent, " + received + " received, nothing lost, duplicated or reordered"
                    + doubt
                    + (foreign == 0 ? "" : "; skipped " + foreign + " foreign messages")
                    + (splitGroups == 0 ? "" : "; " + splitGroups + " groups had several consumers");
        }
        List<String> parts = new ArrayList<>();
        parts.add("NOT VERIFIED: sent=" + sent + " received=" + received + " lost=" + lost + " doubled=" + doubled
                + " reordered=" + reordered + " misrouted=" + misrouted + " damaged=" + damaged);
        parts.addAll(examples);
        parts.addAll(errors);
        return String.join("; ", parts);
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("good", isGood());
        map.put("sent", sent);
        map.put("inDoubt", inDoubt);
        map.put("received", received);
        map.put("lost", lost);
        map.put("doubled", doubled);
        map.put("reordered", reordered);
        map.put("misrouted", misrouted);
        map.put("damaged", damaged);
        map.put("foreign", foreign);
        map.put("splitGroups", splitGroups);
        map.put("examples", examples);
        map.put("errors", errors);
        return map;
    }

    static DeliveryCheckResult of(JsonFieldReader fields) {
        return new DeliveryCheckResult(
                fields.count("sent"),
                fields.count("inDoubt"),
                fields.count("received"),
                fields.count("lost"),
                fields.count("doubled"),
                fields.count("reordered"),
                fields.count("misrouted"),
                fields.count("damaged"),
                fields.count("foreign"),
                fields.count("splitGroups"),
                fields.texts("examples"),
                fields.texts("errors"));
    }
}
