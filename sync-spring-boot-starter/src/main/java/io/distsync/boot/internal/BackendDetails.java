package io.distsync.boot.internal;

import io.distsync.backend.BackendInfo;

/** Reads the details by which a backend selects behaviour of the starter. */
public final class BackendDetails {

    private BackendDetails() {}

    /** Returns whether the backend declares the detail as {@code true}. */
    public static boolean declares(BackendInfo backend, String detail) {
        return Boolean.parseBoolean(backend.details().get(detail));
    }
}
