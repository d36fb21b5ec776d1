package io.distsync.soak;

import io.distsync.counter.LeasedCounter;
import io.distsync.error.StaleTokenException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.semaphore.Permit;
import io.distsync.soak.Holders.Holder;
import io.distsync.soak.Worker.Action;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The workload for locks, semaphores, counters, elections and the registry. */
final class CoordinationWorkload {

    private static final LockOptions EXCLUSIVE = LockOptions.defaults().withLease(Node.LEASE);

    private final RunContext context;
    private final Node node;
    private final Random random;
    private final DeferredCloser closer;

    CoordinationWorkload(RunContext context, Node node, Random random, DeferredCloser closer) {
        this.context = context;
        this.node = node;
        this.random = random;
        this.closer = closer;
    }

    List<Action> actions() {
        return List.of(
                new Action(8, () -> lock(Names.lock(random.nextInt(Names.LOCKS)))),
                new Action(4, () -> guarded(random.nextInt(Names.GUARDED))),
                new Action(4, () -> shared(Names.sharedLock(random.nextInt(Names.SHARED_LOCKS)))),
                new Action(6, () -> permit(Names.semaphore(random.nextInt(Names.SEMAPHORES)))),
                new Action(5, () -> increment(Names.counter(random.nextInt(Names.COUNTERS)))),
                new Action(4, this::leasedCounter),
                new Action(1, this::resign),
                new Action(2, this::update),
                new Action(2, this::register),
                new Action(3, this::lookUp));
    }

    private Duration randomTimeout() {
        return Duration.ofMillis(random.nextInt(100));
    }

    private void hold() {
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(5_000)));
    }

    // --- locks and permits ------------------------------------------------------------------------------------------

    private void lock(String name) throws InterruptedException {
        Holders holders = context.holders("lock " + name, 1);
        context.act("lock", () -> {
            Optional<LockGrant> granted = node.locks().tryLock(name, randomTimeout());
            if (granted.isEmpty()) {
                context.observations().add("lock attempts that timed out");
                return;
            }
            LockGrant grant = granted.get();
            Holder holder = context.enter(holders, new Holder(grant::isValid, false, 1), grant.token());
            if (random.nextInt(30) == 0) {
                closer.closeLater(() -> {
                    holders.leave(holder);
                    grant.close();
                });
                return;
            }
            hold();
            holders.leave(holder);
            grant.close();
        });
    }

    /** Writes a state with the lock's fencing token and verifies that a valid holder is never rejected. */
    private void guarded(int number) throws InterruptedException {
        String name = Names.guard(number);
        Holders holders = context.holders("lock " + name, 1);
        context.act("lock and fenced update", () -> {
            Optional<LockGrant> granted = node.locks().tryLock(name, randomTimeout());
            if (granted.isEmpty()) {
                return;
            }
            try (LockGrant grant = granted.get()) {
                Holder holder = context.enter(holders, new Holder(grant::isValid, false, 1), grant.token());
                try {
                    var unused = node.service()
                            .fencedUpdate(
                                    Names.guarded(number),
                                    name,
                                    grant.token().version(),
                                    state -> grant.token().toString());
                } catch (StaleTokenException e) {
                    if (grant.isValid()) {
                        context.violations()
                                .report("lock " + name + ": the fencing token of a valid holder was rejected", e);
                    }
                } finally {
                    holders.leave(holder);
                }
            }
        });
    }

    private void shared(String name) throws InterruptedException {
        Holders holders = context.holders("lock " + name, 1);
        boolean shared = random.nextInt(4) > 0;
        context.act(shared ? "shared lock" : "exclusive lock among shared locks", () -> {
            Optional<LockGrant> granted =
                    node.locks().tryLock(name, randomTimeout(), shared ? EXCLUSIVE.shared() : EXCLUSIVE);
            if (granted.isPresent()) {
                try (LockGrant grant = granted.get()) {
                    Holder holder = context.enter(holders, new Holder(grant::isValid, shared, 1), null);
                    hold();
                    holders.leave(holder);
                }
            }
        });
    }

    private void permit(String name) throws InterruptedException {
        Holders holders = context.holders("semaphore " + name, Names.PERMITS);
        context.act("permit", () -> {
            int wanted = 1 + random.nextInt(2);
            Optional<Permit> granted =
                    node.semaphores().semaphore(name, Names.PERMITS).tryAcquire(wanted, randomTimeout());
            if (granted.isPresent()) {
                try (Permit permit = granted.get()) {
                    Holder holder = context.enter(holders, new Holder(permit::isValid, false, wanted), null);
                    hold();
                    holders.leave(holder);
                }
            }
        });
    }

    // --- counters ---------------------------------------------------------------------------------------------------

    private void increment(String name) throws InterruptedException {
        context.count("increment of a counter", name, () -> {
            long unused = node.counters().counter(name).increment();
        });
    }

    private void leasedCounter() throws InterruptedException {
        context.act("leased counter", () -> {
            LeasedCounter counter = node.leasedCounter();
            String key = "k" + random.nextInt(5);
            counter.add(key, 1);
            closer.closeLater(() -> counter.add(key, -1));
        });
    }

    // --- elections and registrations --------------------------------------------------------------------------------

    private void resign() throws InterruptedException {
        context.act("resignation", () -> {
            if (random.nextInt(5) == 0) {
                node.candidacies().get(random.nextInt(Names.ELECTIONS)).resign();
            }
        });
    }

    private void update() throws InterruptedException {
        context.act("update of a registration", () -> {
            var unused = node.registration().update(instance -> instance.withWeight(1 + random.nextInt(10)));
        });
    }

    private void register() throws InterruptedException {
        context.act("registration", () -> {
            Registration registration = node.registry()
                    .register(ServiceInstance.of(Names.SERVICE, "127.0.0.1", 0).withZone(node.toString()));
            closer.closeLater(registration::close);
        });
    }

    private void lookUp() throws InterruptedException {
        context.act("lookup of instances and leader", () -> {
            var available = node.instances().available();
            var leader = node.observed().get(random.nextInt(Names.ELECTIONS)).leader();
            if (available.isEmpty() && leader.isEmpty()) {
                context.observations().add("lookups without a result");
            }
            if (random.nextInt(4) == 0) {
                var unused = node.registry().fetch(Names.SERVICE);
            }
        });
    }
}
