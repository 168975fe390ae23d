package io.epona.jms.message;

import java.io.InvalidObjectException;
import java.io.ObjectInputFilter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The allow-list of classes for deserializing received object messages. Immutable and thread-safe.
 *
 * <p>Anyone who can send to a destination chooses the classes that its receivers would deserialize, and deserialization
 * runs their code. So only classes that are known to be harmless, or that the application names, are allowed. Depth is
 * limited, and array lengths are bounded by the size of the input, so that a few bytes cannot allocate a lot of memory.
 */
public final class DeserializationFilter {
    /** Hashing nested sets takes time exponential in their depth. */
    private static final int DEPTH_LIMIT = 20;

    /** Shared references nest collections without depth, so the {@link ExpandedSizes} are limited too. */
    private static final long ELEMENTS_PER_BYTE = 1_000;

    private static final String REFUSE_ALL = "!*";

    private static final DeserializationFilter STANDARD =
            new DeserializationFilter(ClassNamePatterns.of(StandardObjectClasses.NAMES));

    /** Null if all objects are refused. */
    private final ClassNamePatterns patterns;

    private DeserializationFilter(ClassNamePatterns patterns) {
        this.patterns = patterns;
    }

    /**
     * Allows boxed types, text, big numbers, the common collections and maps, dates, times and calendars, locales,
     * currencies, UUIDs, URIs, and arrays of all these.
     */
    public static DeserializationFilter standard() {
        return STANDARD;
    }

    /**
     * Returns this filter with further classes allowed. Their superclasses must be allowed too.
     *
     * @param allowed binary names ({@code com.acme.Order$Line}), packages ({@code com.acme.*}), or packages with their
     *     subpackages ({@code com.acme.**}, or {@code **} for all). {@code !*} refuses all objects, whatever else
     *     is allowed
     * @throws IllegalArgumentException naming the invalid pattern
     */
    public DeserializationFilter allowing(Collection<String> allowed) {
        if (allowed.isEmpty()) {
            return this;
        }
        List<String> names =
                allowed.stream().filter(each -> !each.equals(REFUSE_ALL)).toList();
        ClassNamePatterns extended = (refusesAll() ? STANDARD.patterns : patterns).with(names);
        return new DeserializationFilter(refusesAll() || names.size() < allowed.size() ? null : extended);
    }

    boolean refusesAll() {
        return patterns == null;
    }

    /** Like {@link #allowing(Collection)}, for a comma-separated list; null for none. */
    public DeserializationFilter allowing(String allowed) {
        return allowed == null
                ? this
                : allowing(Arrays.stream(allowed.split(","))
                        .map(String::trim)
                        .filter(each -> !each.isEmpty())
                        .toList());
    }

    /** A check for one object whose serialised form has this length. */
    Check check(int serialisedLength) {
        return new Check(serialisedLength);
    }

    /** Checks the parts of one object while it is read. */
    final class Check implements ObjectInputFilter {
        private final int serialisedLength;
        private final ExpandedSizes sizes;
        private long remainingElements;
        private String rejection;

        private Check(int serialisedLength) {
            this.serialisedLength = serialisedLength;
            this.sizes = new ExpandedSizes(ELEMENTS_PER_BYTE * serialisedLength);
            // Each array element takes at least one byte of input; hash tables allocate more slots than entries.
            this.remainingElements = 1024 + 2L * serialisedLength;
        }

        /** Why the object was rejected, null if it was not. */
        String rejection() {
            return rejection;
        }

        @Override
        public Status checkInput(FilterInfo info) {
            if (info.depth() > DEPTH_LIMIT) {
                return refuse("object is nested too deeply: limit=" + DEPTH_LIMIT);
            } else if (info.arrayLength() > remainingElements) {
                return refuse("array is longer than the object's bytes can fill: length=" + info.arrayLength()
                        + " serialisedLength=" + serialisedLength);
            }
            remainingElements -= Math.max(0, info.arrayLength());
            Class<?> type = info.serialClass();
            if (type == null) {
                return Status.UNDECIDED;
            }
            while (type.isArray()) {
                type = type.getComponentType();
            }
            return type.isPrimitive() || patterns.matches(type.getName())
                    ? Status.ALLOWED
                    : refuse("class is not on the allow-list for object messages (URI option objectClasses): class="
                            + type.getName());
        }

        /** Called for each object that has been read completely, before a collection can hash it. */
        void checkObject(Object object) throws InvalidObjectException {
            if (!sizes.add(object)) {
                refuse("collections share too many references: limit=" + ELEMENTS_PER_BYTE * serialisedLength
                        + " serialisedLength=" + serialisedLength);
                throw new InvalidObjectException(rejection);
            }
        }

        private Status refuse(String reason) {
            rejection = reason;
            return Status.REJECTED;
        }
    }
}
