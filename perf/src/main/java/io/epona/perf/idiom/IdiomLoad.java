package io.epona.perf.idiom;

import jakarta.jms.JMSException;

/** An idiom that is set up on a broker. Between its measurements, the broker is idle. */
@FunctionalInterface
interface IdiomLoad {
    /** Performs at least one operation, and then continues until the time is up or its backlog is used up. */
    Sample run(long limitNs) throws Exception;

    /** Runs before each sample. Neither its time nor its CPU time counts. */
    default void prepare() throws JMSException {}

    /** @param bytes the traffic of the operations; 0 if it was not counted */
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
        return repeating(1, operation);
    }

    /** Repeats a pass that counts as several operations. */
    static IdiomLoad repeating(int operations, Operation pass) {
        return limitNs -> {
            long startNs = System.nanoTime();
            long count = 0;
            do {
                pass.perform();
                count += operations;
            } while (System.nanoTime() - startNs < limitNs);
            return Sample.since(startNs, count);
        };
    }

    /** Returns a load that finds this many messages in the queue whenever it runs. */
    static IdiomLoad refilling(CountedQueue queue, int depth, IdiomLoad load) {
        return new IdiomLoad() {
            @Override
            public void prepare() throws JMSException {
                queue.fillTo(depth);
            }

            @Override
            public Sample run(long limitNs) throws Exception {
                return load.run(limitNs);
            }
        };
    }
}
