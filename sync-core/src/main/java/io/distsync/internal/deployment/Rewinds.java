package io.distsync.internal.deployment;

import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Passes the evidence of lost commits from the views of a node to the component that reports it. Thread-safe. */
public final class Rewinds {

    private final AtomicReference<@Nullable String> evidence = new AtomicReference<>();

    private Rewinds() {}

    /** Notes the reset of a topic that the store may not drop, unless a trimmed log explains it. */
    public static void onReset(SyncBackend backend, String topic, Version from, Version to) {
        if (to.revision() < from.revision() || (to.revision() == from.revision() && to.link() != from.link())) {
            of(backend)
                    .evidence
                    .compareAndSet(
                            null,
                            "topic '" + topic + "' went back from version " + from + " to " + to
                                    + (to.revision() == 0
                                            ? ", unless it was removed while this node was disconnected"
                                            : ""));
        }
    }

    /** Returns the first evidence since the last call. */
    public static Optional<String> take(SyncBackend backend) {
        return Optional.ofNullable(of(backend).evidence.getAndSet(null));
    }

    private static Rewinds of(SyncBackend backend) {
        return NodeState.of(backend).part(Rewinds.class, Rewinds::new);
    }
}
