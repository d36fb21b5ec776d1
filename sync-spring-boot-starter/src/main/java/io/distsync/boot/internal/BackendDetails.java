package io.distsync.boot.internal;

import io.distsync.backend.BackendInfo;
import java.util.Map;

/** Reads the details by which a backend selects behaviour of the starter. */
public final class BackendDetails {

    /** A wrapper that was written for 0.2.0 may report only the name of its backend. New details need no entry. */
    private static final Map<String, String> IMPLIED_BY_NAME =
            Map.of("local", BackendInfo.SINGLE_PROCESS, "raft", BackendInfo.STARTS_STALE);

    private BackendDetails() {}

    /** Returns whether the backend declares the detail as {@code true}. */
    public static boolean declares(BackendInfo backend, String detail) {
        String value = backend.details().get(detail);
        return value == null ? detail.equals(IMPLIED_BY_NAME.get(backend.name())) : Boolean.parseBoolean(value);
    }
}
