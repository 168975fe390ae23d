package io.epona.jms.message;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Counts the elements of the JDK's collections in a deserialized object as hashing or comparing them would: a nested
 * collection counts in full wherever it is referenced. Any other object counts as one, since none of its code is to run
 * here. For one stream, on one thread.
 */
final class ExpandedSizes {
    private final Map<Object, Long> sizes = new IdentityHashMap<>();
    private final long limit;

    ExpandedSizes(long limit) {
        this.limit = limit;
    }

    /** Records an object whose elements were added before. Returns whether its size is within the limit. */
    boolean add(Object object) {
        if (object == null || !object.getClass().getName().startsWith("java.util.")) {
            return true;
        }
        long size = 1;
        try {
            if (object instanceof Collection<?> elements) {
                size += sum(elements);
            } else if (object instanceof Map<?, ?> map) {
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    size += sizeOf(entry.getKey()) + sizeOf(entry.getValue());
                }
            } else if (object instanceof Map.Entry<?, ?> entry) {
                size += sizeOf(entry.getKey()) + sizeOf(entry.getValue());
            }
        } catch (RuntimeException e) {
            // It is a view of a collection that is still being read, as in a cyclic graph.
            return true;
        }
        if (size > 1) {
            sizes.put(object, size);
        }
        return size <= limit;
    }

    private long sum(Collection<?> elements) {
        long sum = 0;
        for (Iterator<?> next = elements.iterator(); next.hasNext() && sum <= limit; ) {
            sum += sizeOf(next.next());
        }
        return sum;
    }

    private long sizeOf(Object element) {
        boolean isNested = element instanceof Collection || element instanceof Map || element instanceof Map.Entry;
        return isNested ? sizes.getOrDefault(element, 1L) : 1;
    }
}
