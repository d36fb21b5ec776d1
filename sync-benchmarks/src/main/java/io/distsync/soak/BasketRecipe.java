package io.distsync.soak;

import io.distsync.CasResult;
import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.soak.Worker.Action;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** A mutable state. Functions change it in place, and callers, readers and listeners change every object that they receive. */
final class BasketRecipe implements Recipe {

    private static final Topic<Basket> TOPIC = Names.BASKET;

    /** The duration of a function. It causes conflicts even with a fast store, and limits the rate of a burst. */
    private static final Duration THINKING = Duration.ofMillis(1);

    private final RunContext context;
    private final Node node;
    private final SyncService service;
    private final BasketVerifier verifier;
    private final DistributedSync<Basket> handle;
    private final AtomicLong orders = new AtomicLong();

    BasketRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        service = node.service();
        verifier = context.baskets();
        handle = service.sync(TOPIC);
        for (Delivery delivery : Delivery.values()) {
            String listener = node + ", " + TOPIC.name() + ", " + delivery;
            handle.onChange(delivery, state -> verifier.checkAndSpoil(listener, state));
            handle.onChange(delivery, new StateVerifier<>(context, listener, delivery, Basket::items));
        }
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(
                new Action(3, () -> update("update in place", random)),
                new Action(1, this::compareAndSet),
                new Action(3, () -> context.act("read of a mutable state", this::read)));
    }

    /** Makes one update. Some functions throw, and they share their batches with the others. */
    void update(String kind, Random random) throws InterruptedException {
        if (random.nextInt(8) == 0) {
            context.act(
                    "update that throws after a change",
                    () -> verifier.abandon(node.toString(), function -> service.optimisticUpdate(TOPIC, function)));
        } else {
            context.count(kind, TOPIC.name(), this::add);
        }
    }

    private void add() {
        Version knownBefore = context.newest(TOPIC.name());
        Queue<Basket> arguments = new ConcurrentLinkedQueue<>();
        Versioned<Basket> result = service.optimisticUpdate(TOPIC, basket -> {
            verifier.checkUnspoiled(node + ", function", basket);
            arguments.add(basket);
            RunContext.pause(THINKING);
            return basket.add(nextOrder());
        });
        context.recordVersion(TOPIC.name(), knownBefore, result.version());
        verifier.checkAndSpoil(node + ", update", result);
        arguments.forEach(Basket::spoil);
        if (arguments.size() > 1) {
            context.observations().add("updates in place that ran again");
        }
    }

    private void compareAndSet() throws InterruptedException {
        context.countIf("compareAndSet of a mutable state", TOPIC.name(), () -> {
            Versioned<Basket> seen = handle.versioned();
            Basket passed = seen.value().add(nextOrder());
            CasResult<Basket> result = service.compareAndSet(TOPIC, seen.version(), passed);
            verifier.checkAndSpoil(node + ", compareAndSet", result.current());
            passed.spoil();
            return result.isCommitted();
        });
    }

    /** Each attempt has an order of its own, so the result of a failed attempt differs from the stored value. */
    private String nextOrder() {
        return node + "-" + orders.incrementAndGet();
    }

    private void read() {
        verifier.checkAndSpoil(node + ", handle", handle.versioned());
        service.fetchLatest(TOPIC).ifPresent(state -> verifier.checkAndSpoil(node + ", fetchLatest", state));
    }

    @Override
    public void checkUnderLoad() {
        node.checkCount(
                TOPIC.name(),
                () -> service.fetchLatest(TOPIC)
                        .map(state -> state.value().items())
                        .orElse(0L));
        Version known = context.newest(TOPIC.name());
        node.eventually(
                "follows the basket up to " + known,
                () -> !known.isNewerThan(handle.versioned().version()));
    }

    @Override
    public void checkWhileIdle() {
        context.repeat(node + " reads the basket", this::read);
    }

    @Override
    public void close() {
        handle.close();
    }
}
