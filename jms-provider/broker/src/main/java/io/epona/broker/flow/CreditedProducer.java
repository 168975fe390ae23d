package io.epona.broker.flow;

/** A producer whose flow-control credit can be withheld and limited. */
public interface CreditedProducer {
    /** Limits the credit window, from the next grant on. */
    void limit(long bytes, long nowNs);

    /** Restores the full window unless it has been limited since the given time. */
    void restoreWindow(long sinceNs);

    /** Grants the credit that was withheld. */
    void grantCredit();

    /** Grants a quarter of the window. Whether the rest must be withheld is decided anew. */
    void grantIncrement();
}
