package io.distsync;

/** The state type that most tests use. Its initial value is 0. */
public record Counter(long value, String note) {

    public static final Counter ZERO = new Counter(0, "");

    public static Counter of(long value) {
        return new Counter(value, "");
    }

    Counter plus(long delta) {
        return new Counter(value + delta, note);
    }

    Counter noting(String text) {
        return new Counter(value, note + text);
    }
}
