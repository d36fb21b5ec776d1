package io.distsync.registry.balance;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.registry.ServiceInstance;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Cycles through a sequence in which an instance may occur more than once. */
final class RoundRobin implements LoadBalancer {

    private final TableCache<ServiceInstance[]> order;
    private final AtomicLong turns;

    RoundRobin(Function<Candidates, ServiceInstance[]> order, long firstTurn) {
        this.order = new TableCache<>(order);
        this.turns = new AtomicLong(firstTurn);
    }

    /** Returns a random start, so that processes that start together do not all call the same instance first. */
    static long randomStart() {
        return Randomness.current().nextInt(Integer.MAX_VALUE);
    }

    @Override
    public @Nullable ServiceInstance choose(Candidates candidates, @Nullable String key) {
        ServiceInstance[] instances = order.of(candidates);
        return instances.length == 0 ? null : instances[(int) (turns.getAndIncrement() % instances.length)];
    }
}
