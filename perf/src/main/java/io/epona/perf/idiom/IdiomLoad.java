package io.epona.perf.idiom;

import jakarta.jms.JMSException;

/** An idiom that is set up on a broker. Between its measurements, the broker is idle. */
@FunctionalInterface
interface IdiomLoad {
    /** Performs at least one operation, and then continues until the time is up or its backlog is used up. */
    Sample run(long limitNs) throws Exception;

    /**
     * @param elapsedNs the time that the operations took, without that of refilling a backlog
     * @param bytes their traffic; 0 if it was not counted
     */
    record Sample(long operations, long elapsedNs, long bytes) {
        static Sample since(long startNs, long operations) {
            return new Sample(operations, System.nanoTime() - startNs, 0);
        }
    }

    /** One pass through an idiom's calls. */
    interface Operation {
        void perform() throws JMSException, InterruptedException;
    }

    /** Repeats an operation on the calling thread. */
    static IdiomLoad repeating(Operation operation) {
        return limitNs -> {
            long startNs = System.nanoTime();
            long count = 0;
            do {
                operation.perform();
                count++;
            } while (System.nanoTime() - startNs < limitNs);
            return Sample.since(startNs, count);
        };
    }

    /** Runs for the duration, and returns the sum of the samples. */
    default Sample measure(long durationNs) throws Exception {
        long endNs = System.nanoTime() + durationNs;
        long operations = 0;
        long elapsedNs = 0;
        long bytes = 0;
        do {
            Sample sample = run(endNs - System.nanoTime());
            operations += sample.operations();
            elapsedNs += sample.elapsedNs();
            bytes += sample.bytes();
        } while (System.nanoTime() - endNs < 0);
        return new Sample(operations, elapsedNs, bytes);
    }
}
