package io.epona.jms.message;

import java.io.ObjectInputFilter;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;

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

    /**
     * Reading one of these only checks and stores its fields. That excludes {@code URL} and {@code InetAddress}, which
     * ask a name server, and {@code PriorityQueue}, with which known attacks call a comparator.
     */
    private static final Set<String> STANDARD_CLASSES = Set.of(
            "java.lang.Boolean",
            "java.lang.Byte",
            "java.lang.Character",
            "java.lang.Double",
            "java.lang.Enum", // as a superclass; each enum must be allowed itself
            "java.lang.Float",
            "java.lang.Integer",
            "java.lang.Long",
            "java.lang.Number",
            "java.lang.Object", // as the element type of arrays; it cannot be in a stream by itself
            "java.lang.Short",
            "java.lang.String",
            "java.lang.String$CaseInsensitiveComparator",
            "java.math.BigDecimal",
            "java.math.BigInteger",
            "java.math.MathContext",
            "java.math.RoundingMode",
            "java.net.URI",
            "java.sql.Date",
            "java.sql.Time",
            "java.sql.Timestamp",
            "java.time.DayOfWeek",
            "java.time.Duration",
            "java.time.Instant",
            "java.time.LocalDate",
            "java.time.LocalDateTime",
            "java.time.LocalTime",
            "java.time.Month",
            "java.time.MonthDay",
            "java.time.OffsetDateTime",
            "java.time.OffsetTime",
            "java.time.Period",
            "java.time.Ser",
            "java.time.Year",
            "java.time.YearMonth",
            "java.time.ZoneId",
            "java.time.ZoneOffset",
            "java.time.ZoneRegion",
            "java.time.ZonedDateTime",
            "java.time.temporal.ChronoUnit",
            "java.util.AbstractMap$SimpleEntry",
            "java.util.AbstractMap$SimpleImmutableEntry",
            "java.util.ArrayDeque",
            "java.util.ArrayList",
            "java.util.Arrays$ArrayList",
            "java.util.BitSet",
            "java.util.Calendar",
            "java.util.CollSer",
            "java.util.Collections$EmptyList",
            "java.util.Collections$EmptyMap",
            "java.util.Collections$EmptySet",
            "java.util.Collections$ReverseComparator",
            "java.util.Collections$SingletonList",
            "java.util.Collections$SingletonMap",
            "java.util.Collections$SingletonSet",
            "java.util.Collections$SynchronizedCollection",
            "java.util.Collections$SynchronizedList",
            "java.util.Collections$SynchronizedMap",
            "java.util.Collections$SynchronizedRandomAccessList",
            "java.util.Collections$SynchronizedSet",
            "java.util.Collections$UnmodifiableCollection",
            "java.util.Collections$UnmodifiableList",
            "java.util.Collections$UnmodifiableMap",
            "java.util.Collections$UnmodifiableRandomAccessList",
            "java.util.Collections$UnmodifiableSet",
            "java.util.Comparators$NaturalOrderComparator",
            "java.util.Currency",
            "java.util.Date",
            "java.util.EnumMap",
            "java.util.EnumSet",
            "java.util.EnumSet$SerializationProxy",
            "java.util.GregorianCalendar",
            "java.util.HashMap",
            "java.util.HashSet",
            "java.util.Hashtable",
            "java.util.IdentityHashMap",
            "java.util.ImmutableCollections$List12",
            "java.util.ImmutableCollections$ListN",
            "java.util.ImmutableCollections$Map1",
            "java.util.ImmutableCollections$MapN",
            "java.util.ImmutableCollections$Set12",
            "java.util.ImmutableCollections$SetN",
            "java.util.JumboEnumSet",
            "java.util.LinkedHashMap",
            "java.util.LinkedHashSet",
            "java.util.LinkedList",
            "java.util.Locale",
            "java.util.Map$Entry",
            "java.util.Properties",
            "java.util.RegularEnumSet",
            "java.util.SimpleTimeZone",
            "java.util.Stack",
            "java.util.TimeZone",
            "java.util.TreeMap",
            "java.util.TreeSet",
            "java.util.UUID",
            "java.util.Vector",
            "java.util.concurrent.ConcurrentHashMap",
            "java.util.concurrent.ConcurrentHashMap$Segment",
            "java.util.concurrent.CopyOnWriteArrayList",
            "java.util.concurrent.TimeUnit",
            "java.util.concurrent.atomic.AtomicBoolean",
            "java.util.concurrent.atomic.AtomicInteger",
            "java.util.concurrent.atomic.AtomicLong",
            // A serialized ConcurrentHashMap has these locks, which it discards when it is read.
            "java.util.concurrent.locks.AbstractOwnableSynchronizer",
            "java.util.concurrent.locks.AbstractQueuedSynchronizer",
            "java.util.concurrent.locks.ReentrantLock",
            "java.util.concurrent.locks.ReentrantLock$NonfairSync",
            "java.util.concurrent.locks.ReentrantLock$Sync",
            "sun.util.BuddhistCalendar",
            "sun.util.calendar.ZoneInfo");

    private static final DeserializationFilter STANDARD =
            new DeserializationFilter(ClassNamePatterns.of(STANDARD_CLASSES));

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
     *     subpackages ({@code com.acme.**}, or {@code **} for all)
     * @throws IllegalArgumentException naming the invalid pattern
     */
    public DeserializationFilter allowing(Collection<String> allowed) {
        return allowed.isEmpty() ? this : new DeserializationFilter(patterns.with(allowed));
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
        private long remainingElements;
        private String rejection;

        private Check(int serialisedLength) {
            this.serialisedLength = serialisedLength;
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

        private Status refuse(String reason) {
            rejection = reason;
            return Status.REJECTED;
        }
    }
}
