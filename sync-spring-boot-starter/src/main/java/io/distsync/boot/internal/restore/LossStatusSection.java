package io.distsync.boot.internal.restore;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.BackendDetails;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.recipe.inventory.LossWatch;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** Watches the store while the application runs, and shows a loss. All nodes report it at once, so it never makes a node down. */
public final class LossStatusSection implements StatusSection, SmartLifecycle {

    private final SyncService service;
    private final String node;
    private volatile @Nullable LossWatch watch;

    /** @param node the name of this node in the record of a loss */
    public LossStatusSection(SyncService service, String node) {
        this.service = service;
        this.node = node;
    }

    /** Returns the running watch. */
    public Optional<LossWatch> watch() {
        return Optional.ofNullable(watch);
    }

    @Override
    public String name() {
        return "loss";
    }

    @Override
    public @Nullable Map<String, Object> describe(int limit) {
        return watch().flatMap(LossWatch::current)
                .map(loss -> {
                    Map<String, Object> details = new TreeMap<>(loss.details());
                    details.put("problem", loss.problem());
                    return details;
                })
                .orElse(null);
    }

    @Override
    public @Nullable Report health() {
        Map<String, Object> details = describe(1);
        return details == null ? null : new Report(Level.DEGRADED, details);
    }

    @Override
    public void start() {
        SyncBackend backend = service.backend(); // A mock has none.
        if (backend != null && backend.admin().isPresent() && isSeparate(backend.info())) {
            LossWatch started =
                    new LossWatch(service, node, TimeSource.system(), Scheduler.threaded("distsync-loss-watch"));
            watch = started;
            started.start();
        }
    }

    /** A node that holds the store itself cannot outlive the data. */
    private static boolean isSeparate(BackendInfo store) {
        return store.serializes()
                && !BackendDetails.declares(store, BackendInfo.SINGLE_PROCESS)
                && !store.name().equals("raft");
    }

    @Override
    public void stop() {
        watch().ifPresent(started -> ShutdownDeadline.callStore(started::close));
        watch = null;
    }

    @Override
    public boolean isRunning() {
        return watch != null;
    }

    /** The last check precedes the stop of a Redis connection factory in phase 0. */
    @Override
    public int getPhase() {
        return 1;
    }
}
