package io.epona.server.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.jr.ob.JSON;

/** Compares JSON with the schemas that the description of the interface uses. */
public final class JsonSchemaCheck {
    private final Map<?, ?> document;

    /** @param document the whole description, in which schemas refer to one another */
    JsonSchemaCheck(Map<?, ?> document) {
        this.document = document;
    }

    /** Parses into maps, lists, strings, numbers, booleans and null. */
    public static Object parse(String json) {
        return JSON.std.anyFrom(json);
    }

    /** The schema violations, one per line. */
    List<String> differences(Map<?, ?> schema, Object value, String where) {
        if (schema.get("$ref") instanceof String reference) {
            Object target = document;
            for (String name : reference.substring(2).split("/")) {
                target = ((Map<?, ?>) target).get(name);
            }
            return differences((Map<?, ?>) target, value, where);
        }
        List<String> differences = new ArrayList<>();
        Object type = schema.get("type");
        List<?> types = type instanceof List<?> several ? several : List.of(type);
        if (types.stream().noneMatch(each -> is(value, each.toString()))) {
            differences.add(where + " is no " + type + ": " + value);
        } else if (schema.get("enum") instanceof List<?> known && !known.contains(value)) {
            differences.add(where + " is none of " + known + ": " + value);
        } else if (value instanceof Map<?, ?> object && schema.get("properties") instanceof Map<?, ?> properties) {
            ((List<?>) schema.get("required"))
                    .stream()
                            .filter(name -> !object.containsKey(name))
                            .forEach(name -> differences.add(where + " lacks " + name));
            object.forEach((name, each) -> {
                if (properties.get(name) instanceof Map<?, ?> property) {
                    differences.addAll(differences(property, each, where + "." + name));
                } else {
                    differences.add(where + " has a surplus " + name);
                }
            });
        } else if (value instanceof List<?> array) {
            array.forEach(each -> differences.addAll(differences((Map<?, ?>) schema.get("items"), each, where + "[]")));
        }
        return differences;
    }

    private static boolean is(Object value, String type) {
        return switch (type) {
            case "object" -> value instanceof Map;
            case "array" -> value instanceof List;
            case "string" -> value instanceof String;
            case "boolean" -> value instanceof Boolean;
            case "integer" -> value instanceof Integer || value instanceof Long;
            case "number" -> value instanceof Number;
            case "null" -> value == null;
            default -> false;
        };
    }
}
