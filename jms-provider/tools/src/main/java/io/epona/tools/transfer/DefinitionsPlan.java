package io.epona.tools.transfer;

import io.epona.broker.settings.DestinationProperties;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The changes that give a broker a set of definitions. Whatever the set does not mention stays as it is. A durable
 * subscription is never changed, because that would delete its messages.
 */
public final class DefinitionsPlan {
    private static final int SHOWN_LENGTH = 80;

    private final List<Step> steps = new ArrayList<>();
    private final boolean mayOverwrite;

    /** The planned action for one definition. */
    public enum Action {
        CREATE,
        UPDATE,
        UNCHANGED,
        CONFLICT
    }

    /** One field or destination property that differs. A value is null if it is not set. */
    public record Difference(String field, Object current, Object wanted) {
        @Override
        public String toString() {
            return field + ": " + shown(current) + " -> " + shown(wanted);
        }

        private static String shown(Object value) {
            String text = value == null ? "(not set)" : value.toString().replaceAll("\\p{Cc}", " ");
            return text.length() > SHOWN_LENGTH ? text.substring(0, SHOWN_LENGTH) + "..." : text;
        }
    }

    /** @param differences empty unless the action is an update or a conflict */
    public record Step(Action action, BrokerDefinition definition, List<Difference> differences) {
        public String describe() {
            return definition.describe()
                    + (differences.isEmpty()
                            ? ""
                            : differences.stream()
                                    .map(Difference::toString)
                                    .collect(Collectors.joining("; ", " (", ")")));
        }
    }

    /**
     * @param mayOverwrite whether a property with another value or a different schedule is updated, or is a conflict
     */
    public DefinitionsPlan(BrokerDefinitions current, BrokerDefinitions wanted, boolean mayOverwrite) {
        this.mayOverwrite = mayOverwrite;
        wanted.destinations()
                .forEach((uri, each) -> compare(current.destinations().get(uri), each));
        wanted.subscriptions()
                .forEach((key, each) -> compare(current.subscriptions().get(key), each, false));
        wanted.schedules().forEach((name, each) -> compare(current.schedules().get(name), each));
    }

    private void compare(ScheduleDefinition current, ScheduleDefinition wanted) {
        compare(current == null ? null : current.withoutStampBeyond(wanted), wanted, mayOverwrite);
    }

    private void compare(DestinationDefinition current, DestinationDefinition wanted) {
        if (current == null) {
            steps.add(new Step(Action.CREATE, wanted, List.of()));
            return;
        }
        List<Difference> differences =
                differences(wanted.properties().keySet(), current.properties(), wanted.properties()).stream()
                        .filter(each -> !DestinationProperties.isSameValue(
                                each.field(), (String) each.current(), (String) each.wanted()))
                        .toList();
        add(wanted, differences, mayOverwrite || differences.stream().allMatch(each -> each.current() == null));
    }

    private void compare(BrokerDefinition current, BrokerDefinition wanted, boolean mayUpdate) {
        if (current == null) {
            steps.add(new Step(Action.CREATE, wanted, List.of()));
            return;
        }
        Map<String, Object> currentFields = current.row().toMap();
        Map<String, Object> wantedFields = wanted.row().toMap();
        Set<String> names = new LinkedHashSet<>(wantedFields.keySet());
        names.addAll(currentFields.keySet());
        add(wanted, differences(names, currentFields, wantedFields), mayUpdate);
    }

    private static List<Difference> differences(Set<String> names, Map<String, ?> current, Map<String, ?> wanted) {
        return names.stream()
                .filter(name -> !Objects.equals(current.get(name), wanted.get(name)))
                .map(name -> new Difference(name, current.get(name), wanted.get(name)))
                .toList();
    }

    private void add(BrokerDefinition wanted, List<Difference> differences, boolean mayUpdate) {
        Action change = mayUpdate ? Action.UPDATE : Action.CONFLICT;
        steps.add(new Step(differences.isEmpty() ? Action.UNCHANGED : change, wanted, differences));
    }

    /** One step for each wanted definition: destinations, then subscriptions, then schedules. */
    public List<Step> steps() {
        return steps;
    }

    public List<Step> steps(Action action) {
        return steps.stream().filter(step -> step.action() == action).toList();
    }

    /** The definitions of a type that are created or updated. */
    public <D extends BrokerDefinition> List<D> changed(Class<D> type) {
        return steps.stream()
                .filter(step -> step.action() == Action.CREATE || step.action() == Action.UPDATE)
                .map(Step::definition)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
