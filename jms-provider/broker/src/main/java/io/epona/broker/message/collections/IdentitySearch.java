package io.epona.broker.message.collections;

import java.util.List;

/**
 * Finds an object in a list whose order matters. It compares references, where {@link List#indexOf} would load each of
 * thousands of elements to call its {@code equals}. It begins at the end, where short-lived elements are.
 */
public final class IdentitySearch {
    private IdentitySearch() {}

    /** Returns -1 if the list lacks the object. */
    public static int indexOf(List<?> list, Object wanted) {
        int index = list.size() - 1;
        while (index >= 0 && list.get(index) != wanted) {
            index--;
        }
        return index;
    }

    /** Returns whether the list had the object. */
    public static boolean remove(List<?> list, Object removed) {
        int index = indexOf(list, removed);
        if (index >= 0) {
            list.remove(index);
        }
        return index >= 0;
    }
}
