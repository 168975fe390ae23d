package io.epona.jms.jndi;

import java.util.Iterator;
import javax.naming.NamingEnumeration;

/** Adapts an iterator to a NamingEnumeration. Not thread-safe. */
final class IteratorNamingEnumeration<T> implements NamingEnumeration<T> {
    private final Iterator<T> rest;

    IteratorNamingEnumeration(Iterator<T> rest) {
        this.rest = rest;
    }

    @Override
    public boolean hasMore() {
        return rest.hasNext();
    }

    @Override
    public T next() {
        return rest.next();
    }

    @Override
    public boolean hasMoreElements() {
        return rest.hasNext();
    }

    @Override
    public T nextElement() {
        return rest.next();
    }

    @Override
    public void close() {}
}
