package io.epona.jms.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A map from sequential ids to objects, stored in pages so that a lookup among thousands touches little memory.
 * Thread-safe.
 */
final class PagedIdToObjectMap<E> {
    private static final int PAGE_SHIFT = 6;
    private static final int PAGE_LENGTH = 1 << PAGE_SHIFT;

    private final Map<Integer, AtomicReferenceArray<E>> pages = new ConcurrentHashMap<>();

    /** Returns null if the id is unknown. */
    E get(int number) {
        AtomicReferenceArray<E> page = pages.get(number >> PAGE_SHIFT);
        return page == null ? null : page.get(number & PAGE_LENGTH - 1);
    }

    synchronized void add(int number, E element) {
        pages.computeIfAbsent(number >> PAGE_SHIFT, key -> new AtomicReferenceArray<>(PAGE_LENGTH))
                .set(number & PAGE_LENGTH - 1, element);
    }

    /** Does nothing if the id is unknown. Also removes the page if it becomes empty. */
    synchronized void remove(int number) {
        AtomicReferenceArray<E> page = pages.get(number >> PAGE_SHIFT);
        if (page == null) {
            return;
        }
        page.set(number & PAGE_LENGTH - 1, null);
        for (int i = 0; i < PAGE_LENGTH; i++) {
            if (page.get(i) != null) {
                return;
            }
        }
        pages.remove(number >> PAGE_SHIFT);
    }

    /** The number of allocated pages. */
    int pageCount() {
        return pages.size();
    }
}
