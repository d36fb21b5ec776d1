package io.distsync.benchmarks.state;

/** The mutable counterpart of {@link AppState}. Both have the same JSON. */
final class AppBean {

    public long counter;
    public String note = "";

    /** Increases the counter in place. */
    AppBean increment() {
        counter++;
        return this;
    }
}
