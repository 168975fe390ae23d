package io.epona.broker.flow;

/** A producer whose flow-control credit can be withheld and limited. */
public interface CreditedProducer {
    /** Limits the credit window, from the next grant on. It grows again unless this is repeated. */
    void limit(long bytes, long nowNs);

    /** Grants the credit that was withheld. */
    void grantCredit();

    /** Grants a quarter of the window. Whether the rest must be withheld is decided anew. */
    void grantIncrement();
}
