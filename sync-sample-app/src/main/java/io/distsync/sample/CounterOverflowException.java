package io.distsync.sample;

/** Thrown when an increment would overflow the counter. The state remains unchanged. */
final class CounterOverflowException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    CounterOverflowException(long counter, long by, ArithmeticException cause) {
        super(
                "The counter is " + counter + " and cannot grow by " + by + ": the limit is " + Long.MAX_VALUE + ".",
                cause);
    }
}
