package io.distsync.soak;

import io.distsync.CasResult;
import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.soak.Names.Count;
import io.distsync.soak.Worker.Action;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The workload for single states: all kinds of writes, and short-lived handles, listeners and publishers. */
final class StateWorkload {

    private final RunContext context;
    private final Node node;
    private final SyncService service;
    private final Random random;
    private final DeferredCloser closer;

    StateWorkload(RunContext context, Node node, Random random, DeferredCloser closer) {
        this.context = context;
        this.node = node;
        this.service = node.service();
        this.random = random;
        this.closer = closer;
    }

    List<Action> actions() {
        return List.of(
                new Action(12, () -> count("update of a hot state", Names.HOT)),
                new Action(10, () -> count("update of one of many states", Names.many(random.nextInt(Names.MANY)))),
                new Action(6, () -> count("update of a conflated state", Names.CONFLATED)),
                new Action(6, () -> room(Names.room(random.nextInt(Names.ROOMS)))),
                new Action(4, () -> send(register())),
                new Action(4, () -> compareAndSet(register())),
                new Action(2, () -> delete(register())),
                new Action(4, () -> fetch(register())),
                new Action(4, this::open),
                new Action(2, this::publish),
                new Action(2, this::await));
    }

    private Topic<String> register() {
        return Names.register(random.nextInt(Names.REGISTERS));
    }

    private void count(String kind, Topic<Count> topic) throws InterruptedException {
        context.count(kind, topic.name(), () -> update(topic));
    }

    /** Updates an expiring state. The count is not verified, because expiry resets it. */
    private void room(Topic<Count> topic) throws InterruptedException {
        context.act("update of a state with idle expiry", () -> update(topic));
        if (random.nextInt(8) == 0) {
            DistributedSync<Count> handle = service.sync(topic);
            closer.closeLater(handle::close);
        }
    }

    private void update(Topic<Count> topic) {
        Version knownBefore = context.newest(topic.name());
        Versioned<Count> updated = service.optimisticUpdate(topic, state -> state.next(node.toString()));
        context.recordVersion(topic.name(), knownBefore, updated.version());
    }

    private void send(Topic<String> topic) throws InterruptedException {
        context.act("send", () -> {
            Version knownBefore = context.newest(topic.name());
            context.recordVersion(
                    topic.name(), knownBefore, service.send(topic, text()).version());
        });
    }

    private void compareAndSet(Topic<String> topic) throws InterruptedException {
        context.act("compareAndSet", () -> {
            Version knownBefore = context.newest(topic.name());
            CasResult<String> result = service.compareAndSet(topic, knownBefore, text());
            if (result.current().present()) {
                context.recordVersion(
                        topic.name(), knownBefore, result.current().version());
            }
            if (result.isCommitted() && !result.current().version().isNewerThan(knownBefore)) {
                context.violations()
                        .report("compareAndSet of " + topic.name() + " was committed as "
                                + result.current().version() + ", which is not newer than " + knownBefore);
            }
        });
    }

    private void delete(Topic<String> topic) throws InterruptedException {
        context.act("delete", () -> {
            boolean unused = service.delete(topic);
        });
    }

    private void fetch(Topic<String> topic) throws InterruptedException {
        context.act("fetchLatest", () -> {
            Version knownBefore = context.newest(topic.name());
            service.fetchLatest(topic)
                    .ifPresent(state -> context.recordVersion(topic.name(), knownBefore, state.version()));
        });
    }

    private String text() {
        return node + " " + "x".repeat(random.nextInt(200));
    }

    // --- following --------------------------------------------------------------------------------------------------

    /** Opens a short-lived handle with a listener, sometimes as the node's only subscription to the topic. */
    private void open() throws InterruptedException {
        context.act("handle and listener opened", () -> {
            if (random.nextBoolean()) {
                listen(Names.many(random.nextInt(Names.MANY)), Count::value);
            } else {
                listen(register(), null);
            }
        });
    }

    private <T> void listen(Topic<T> topic, @Nullable ToLongFunction<T> count) {
        DistributedSync<T> handle = service.sync(topic);
        Delivery delivery = random.nextBoolean() ? Delivery.EVERY : Delivery.LATEST;
        var subscription = handle.onChange(
                delivery, new StateVerifier<>(context, node + ", " + topic.name() + ", short-lived", delivery, count));
        if (random.nextBoolean()) {
            closer.closeLater(subscription::close);
            closer.closeLater(handle::close);
        } else {
            closer.closeLater(handle::close); // also removes the listener
        }
    }

    private void publish() throws InterruptedException {
        context.act("publisher subscribed", () -> {
            Topic<Count> topic = random.nextBoolean() ? Names.HOT : Names.many(random.nextInt(Names.MANY));
            DistributedSync<Count> handle = service.sync(topic);
            StateVerifier<Count> subscriber = new StateVerifier<>(
                    context, node + ", " + topic.name() + ", subscriber", Delivery.EVERY, Count::value);
            handle.publisher().subscribe(subscriber);
            closer.closeLater(() -> {
                subscriber.close();
                handle.close();
            });
        });
    }

    private void await() throws InterruptedException {
        context.act("changed", () -> {
            try (DistributedSync<Count> handle = service.sync(Names.HOT)) {
                boolean unused = handle.changed(Duration.ofMillis(20));
            }
        });
    }
}
