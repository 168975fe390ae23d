package io.epona.tools.transfer;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.text.Utf8;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Type-checked access to the fields of a JSON object in an import. Not thread-safe. */
public final class ImportedFields {
    private static final int ID_DIGITS = 16;
    /** A handshake frame in which each byte is malformed, and so becomes three. */
    private static final int MAX_CLIENT_ID_LENGTH = 3 * 4096;

    private final Map<?, ?> fields;
    /** The objects in arrays that were read, by the name of the array. */
    private final Map<String, List<ImportedFields>> nested = new HashMap<>();

    /** The fields that were read, and that the object has. */
    private final Set<String> accessed = new HashSet<>();

    /** @param fields strings, longs, booleans, lists, and string-keyed maps of these; null counts as absent */
    public ImportedFields(Map<?, ?> fields) {
        this.fields = fields;
    }

    /** The names of the fields that were never read. */
    public Set<String> unknown() {
        Set<String> unknown = new TreeSet<>();
        if (accessed.size() < fields.size()) {
            fields.keySet().forEach(name -> unknown.add(name.toString()));
            unknown.removeAll(accessed);
        }
        nested.forEach((array, objects) ->
                objects.forEach(object -> object.unknown().forEach(name -> unknown.add(array + "." + name))));
        return unknown;
    }

    boolean has(String name) {
        return read(name) != null;
    }

    private Object read(String name) {
        Object value = fields.get(name);
        if (value != null || fields.containsKey(name)) {
            accessed.add(name);
        }
        return value;
    }

    /** @return null if it is absent */
    public String text(String name) throws InvalidImportException {
        return get(name, String.class, "text");
    }

    String text(String name, String otherwise) throws InvalidImportException {
        return Objects.requireNonNullElse(text(name), otherwise);
    }

    /** The required name of a subscription or schedule. */
    String name(String field) throws InvalidImportException {
        return requireName(field, requiredText(field));
    }

    private static String requireName(String field, String name) throws InvalidImportException {
        int length = Utf8.encode(name).length;
        if (length == 0 || length > Protocol.MAX_NAME_LENGTH) {
            throw new InvalidImportException(
                    "name must have 1 to " + Protocol.MAX_NAME_LENGTH + " bytes: field=" + field + " length=" + length);
        }
        if (JmsNameValidator.findProblem(name) != null) {
            throw new InvalidImportException(
                    "name must not have control characters or halves of surrogate pairs: field=" + field);
        }
        return name;
    }

    /** A destination whose name the broker does not check, such as another provider's in JMSReplyTo. */
    DestinationUri anyDestination(String field) throws InvalidImportException {
        DestinationUri destination = DestinationUri.parse(requiredText(field));
        if (destination == null) {
            throw new InvalidImportException("destination must be queue://name or topic://name: field=" + field);
        }
        return destination;
    }

    DestinationUri destination(String field) throws InvalidImportException {
        DestinationUri destination = anyDestination(field);
        requireName(field, destination.name());
        return destination;
    }

    DestinationUri permanentDestination(String field) throws InvalidImportException {
        DestinationUri destination = destination(field);
        if (destination.isTemporary()) {
            throw new InvalidImportException("destination must not be temporary: field=" + field);
        }
        return destination;
    }

    /**
     * The broker accepts any client id that fits into a handshake, also those that this version's client rejects.
     *
     * @return empty if it is absent
     */
    String clientId() throws InvalidImportException {
        String clientId = text("clientId", "");
        int length = Utf8.encode(clientId).length;
        if (length > MAX_CLIENT_ID_LENGTH || !Utf8.isWellFormed(clientId)) {
            throw new InvalidImportException("client id must have at most " + MAX_CLIENT_ID_LENGTH
                    + " bytes, and no halves of surrogate pairs: field=clientId length=" + length);
        }
        return clientId;
    }

    SubscriptionKey subscriptionKey() throws InvalidImportException {
        return new SubscriptionKey(clientId(), name("name"));
    }

    BranchXid xid(String field) throws InvalidImportException {
        try {
            return BranchXid.parse(requiredText(field));
        } catch (IllegalArgumentException e) {
            throw new InvalidImportException("field is not an XA id: field=" + field + " cause=" + e.getMessage());
        }
    }

    ConnectionId connectionId() throws InvalidImportException {
        String text = requiredText("connection");
        int middle = text.length() / 2;
        return new ConnectionId(
                parseId("connection", text.substring(0, middle)), parseId("connection", text.substring(middle)));
    }

    static long parseId(String field, String text) throws InvalidImportException {
        if (text.length() != ID_DIGITS || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw new InvalidImportException("field is not a hexadecimal id: field=" + field);
        }
        return HexFormat.fromHexDigitsToLong(text);
    }

    /** An object of texts, which may be written as numbers or booleans. Null values are kept. */
    SortedMap<String, String> texts(String name) throws InvalidImportException {
        SortedMap<String, String> texts = new TreeMap<>();
        Map<?, ?> values = map(name);
        for (Map.Entry<?, ?> each : (values == null ? Map.of() : values).entrySet()) {
            if (each.getValue() instanceof Map || each.getValue() instanceof List) {
                throw wrongType(name + "." + each.getKey(), "text");
            }
            texts.put(each.getKey().toString(), Objects.toString(each.getValue(), null));
        }
        return texts;
    }

    /** @return empty if it is absent */
    <T> List<T> list(String name, Class<T> type) throws InvalidImportException {
        List<T> elements = new ArrayList<>();
        for (Object element : list(name)) {
            if (!type.isInstance(element)) {
                String expected = type == Map.class ? "objects" : type == Long.class ? "whole numbers" : "texts";
                throw wrongType(name, "an array of " + expected);
            }
            elements.add(type.cast(element));
        }
        return elements;
    }

    /** @return empty if it is absent */
    public List<ImportedFields> objects(String name) throws InvalidImportException {
        List<ImportedFields> objects = new ArrayList<>();
        for (Object object : list(name, Map.class)) {
            objects.add(new ImportedFields((Map<?, ?>) object));
        }
        nested.put(name, objects);
        return objects;
    }

    private static InvalidImportException wrongType(String field, String expected) {
        return new InvalidImportException("field has the wrong type: field=" + field + " expected=" + expected);
    }

    String requiredText(String name) throws InvalidImportException {
        if (!has(name)) {
            throw new InvalidImportException("field is missing: field=" + name);
        }
        return text(name);
    }

    public long number(String name, long otherwise) throws InvalidImportException {
        Long number = get(name, Long.class, "a whole number");
        return number == null ? otherwise : number;
    }

    int number(String name, int otherwise, int maximum) throws InvalidImportException {
        long number = number(name, otherwise);
        if (number < 0 || number > maximum) {
            throw new InvalidImportException(
                    "field is out of range: field=" + name + " value=" + number + " range=0.." + maximum);
        }
        return (int) number;
    }

    public boolean bool(String name, boolean otherwise) throws InvalidImportException {
        Boolean truth = get(name, Boolean.class, "true or false");
        return truth == null ? otherwise : truth;
    }

    /** @return null if it is absent */
    byte[] bytes(String name) throws InvalidImportException {
        String text = text(name);
        return text == null ? null : decode(name, text);
    }

    static byte[] decode(String name, String text) throws InvalidImportException {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidImportException("field is not Base64: field=" + name + " cause=" + e.getMessage());
        }
    }

    /** @return null if it is absent */
    Map<?, ?> map(String name) throws InvalidImportException {
        return get(name, Map.class, "an object");
    }

    /** @return empty if it is absent */
    List<?> list(String name) throws InvalidImportException {
        List<?> list = get(name, List.class, "an array");
        return list == null ? List.of() : list;
    }

    private <T> T get(String name, Class<T> type, String expected) throws InvalidImportException {
        Object value = read(name);
        if (value != null && !type.isInstance(value)) {
            throw wrongType(name, expected);
        }
        return type.cast(value);
    }
}
