package io.distsync.internal.read;

/** The reason why a listener has missed changes. */
enum ResetCause {
    OVERFLOW("it fell behind by more than the listener buffer"),
    LATE_START("its registration could not wait for the first load"),
    HISTORY_GONE("the log was trimmed, lost or rewound");

    private final String description;

    ResetCause(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
