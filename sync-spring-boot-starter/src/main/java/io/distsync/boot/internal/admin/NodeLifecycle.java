package io.distsync.boot.internal.admin;

import io.distsync.SyncService;
import io.distsync.boot.internal.ProcessName;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.recipe.node.NodeEntry;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/** Keeps the entry of this node in the inventory while the application runs. */
public final class NodeLifecycle implements SmartLifecycle, StoreResetListener {

    private final SyncService service;
    private final StoredNode fixed;
    private final Supplier<Stream<StoredNode.Contributor>> contributors;
    private volatile @Nullable NodeEntry entry;

    public NodeLifecycle(
            SyncService service,
            Environment environment,
            TimeSource time,
            Supplier<Stream<StoredNode.Contributor>> contributors) {
        this.service = service;
        this.contributors = contributors;
        this.fixed = new StoredNode(
                ProcessName.of(environment),
                ProcessName.host(environment),
                ProcessName.application(environment),
                NodeOverview.release(),
                service.backend().info().name(),
                time.epochMillis(),
                null,
                Map.of(),
                null);
    }

    @Override
    public void start() {
        List<StoredNode.Contributor> parts = contributors.get().toList();
        NodeEntry started = new NodeEntry(service, () -> describe(parts), Scheduler.threaded("distsync-node"));
        entry = started;
        started.start();
    }

    private StoredNode describe(List<StoredNode.Contributor> parts) {
        StoredNode node = fixed;
        for (StoredNode.Contributor part : parts) {
            node = part.addTo(node);
        }
        return node;
    }

    @Override
    public void stop() {
        NodeEntry started = entry;
        entry = null;
        if (started != null) {
            ShutdownDeadline.callStore(started::close);
        }
    }

    @Override
    public boolean isRunning() {
        return entry != null;
    }

    /** The node stays listed while its requests and jobs drain, and leaves before a Redis connection factory stops in phase 0. */
    @Override
    public int getPhase() {
        return 1;
    }

    @Override
    public void afterReset() {
        NodeEntry started = entry;
        if (started != null) {
            started.rewrite();
        }
    }
}
