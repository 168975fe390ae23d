package io.epona.testing.model;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.SessionId;
import java.util.ArrayList;
import java.util.List;

/** A consumer in the model. A closed one remains until its session has settled its unacknowledged messages. */
public final class Receiver {
    final ConsumerSpec spec;
    /** In the order of delivery. */
    final List<Copy> held = new ArrayList<>();

    Source source;
    int credit;
    boolean isClosed;

    Receiver(ConsumerSpec spec, Source source) {
        this.spec = spec;
        this.source = source;
    }

    public int id() {
        return spec.id();
    }

    public SessionId session() {
        return spec.session();
    }

    public Source source() {
        return source;
    }

    public List<Copy> held() {
        return List.copyOf(held);
    }

    public boolean isClosed() {
        return isClosed;
    }

    public int credit() {
        return credit;
    }

    public void setCredit(int newCredit) {
        credit = newCredit;
    }

    @Override
    public String toString() {
        return spec.toString();
    }
}
