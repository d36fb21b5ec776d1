package io.distsync.simulation;

import io.distsync.ScheduledService;
import io.distsync.SyncService;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.deployment.NodeState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One life of an application: the real service in a simulated process. */
public final class SimulatedNode {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    public final String name;
    public final SimulatedProcess process;
    public final SimulatedLink link;
    public final SyncService service;
    public final Consumer<SimulatedNode> application;

    /** The wall clock minus the clock of the store. */
    public long skewMillis;

    /** The work that precedes the end of the process in an orderly shutdown. */
    public Supplier<CompletionStage<?>> shutdownHook = () -> CompletableFuture.completedFuture(null);

    SimulatedNode(Simulation world, String name, Consumer<SimulatedNode> application) {
        this.name = name;
        this.application = application;
        process = new SimulatedProcess(world.time, world.random);
        link = new SimulatedLink(world, this, process);
        NodeState.of(link).memoryBudget().setLimit(world.sizes.budgetBytes());
        NodeState.of(link).part(GrantScopes.class, () -> new GrantScopes(process.holderClock()));
        Retention retention = Retention.changes(world.sizes.retention());
        service = ScheduledService.create(
                link,
                world.time,
                process,
                process.threads(),
                new ServiceContext.Settings(
                        world.timeout, Duration.ZERO, 1_000, world.sizes.listenerBuffer(), retention));
    }

    public void kill() {
        process.close();
        link.abandon();
    }

    @Override
    public String toString() {
        return name;
    }
}
