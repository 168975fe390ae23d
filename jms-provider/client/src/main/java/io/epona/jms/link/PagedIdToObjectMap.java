package io.epona.jms.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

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

    /** Does nothing if the id is unknown. */
    synchronized void remove(int number) {
        E removed = get(number);
        removeIf(number >> PAGE_SHIFT, element -> element == removed);
    }

    synchronized void removeIf(Predicate<E> isRemoved) {
        pages.keySet().forEach(page -> removeIf(page, isRemoved));
    }

    /** Also removes the page if it becomes empty. */
    private void removeIf(int pageNumber, Predicate<E> isRemoved) {
        AtomicReferenceArray<E> page = pages.get(pageNumber);
        boolean isEmpty = true;
        for (int i = 0; page != null && i < PAGE_LENGTH; i++) {
            E element = page.get(i);
            if (element != null && isRemoved.test(element)) {
                page.set(i, null);
            }
            isEmpty &= page.get(i) == null;
        }
        if (isEmpty) {
            pages.remove(pageNumber);
        }
    }

    /** The number of allocated pages. */
    int pageCount() {
        return pages.size();
    }
}
