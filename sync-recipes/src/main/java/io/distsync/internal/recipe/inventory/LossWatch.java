package io.distsync.internal.recipe.inventory;

import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.backend.Page;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.SyncException;
import io.distsync.internal.deployment.Rewinds;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the store has lost data, and records the {@link Loss} there until an operator acknowledges it (ADR 0058). The evidence
 * is a missing {@link Witness} or one of the {@link Rewinds}.
 */
public final class LossWatch implements AutoCloseable {

    /* Threads. The lock orders the checks, which block, and guards the fields that are not volatile. */

    private static final Logger log = LoggerFactory.getLogger(LossWatch.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int TICKS_PER_CHECK = 5;

    /** A backup knows only its backend. */
    private static final Map<SyncBackend, LossWatch> RUNNING = new ConcurrentHashMap<>();

    private final Lock lock = new ReentrantLock();
    private final SyncService service;
    private final StoreAccess store;
    private final String node;
    private final TimeSource time;
    private final Scheduler scheduler;

    private int witnessedActivity;
    private Instant checked;
    private volatile @Nullable Witness witness;
    private volatile @Nullable Loss unrecorded;
    private volatile @Nullable Loss recorded;
    private volatile boolean backedUp;
    private volatile boolean closed;

    /** @param scheduler a scheduler that may block. This watch closes it */
    public LossWatch(SyncService service, String node, TimeSource time, Scheduler scheduler) {
        this.service = service;
        this.store = new StoreAccess(service);
        this.node = node;
        this.time = time;
        this.scheduler = scheduler;
        this.checked = time.instant();
    }

    /** Returns the unacknowledged loss of a store. If this node watches the store, the call blocks for a check. */
    public static CompletionStage<Optional<Loss>> check(SyncBackend backend, StoreAdmin admin) {
        LossWatch watch = RUNNING.get(backend.unwrap());
        return watch == null
                ? Loss.read(admin).thenApply(page -> Loss.in(page).filter(Loss::isOpen))
                : CompletableFuture.supplyAsync(watch::checkForBackup, Runnable::run);
    }

    /** Describes the loss that a read-only server has recorded, or that this node can see. Records nothing. */
    public static Optional<String> problemOf(SyncBackend backend, StaleSnapshot snapshot) {
        Optional<LossWatch> watch = Optional.ofNullable(RUNNING.get(backend.unwrap()));
        return Loss.in(StoreAccess.readKeys(snapshot, Loss.TOPIC, Set.of(Loss.KEY)))
                .filter(Loss::isOpen)
                .or(() -> watch.flatMap(LossWatch::current))
                .map(Loss::problem)
                .or(() -> watch.map(own -> own.witness)
                        .flatMap(known -> known.missingFrom(Witness.readAll(snapshot)))
                        .map(evidence -> "the read-only server lacks data that this node has seen: " + evidence));
    }

    private Optional<Loss> checkForBackup() {
        backedUp = true;
        return check();
    }

    /** Checks the store now, and returns its unacknowledged loss. */
    public Optional<Loss> check() {
        acquire();
        try {
            int activity = activity();
            Rewinds.take(service.backend()).ifPresent(this::suspect);
            List<Witness> stored = Witness.readAll(store);
            Witness known = witness;
            if (known != null) {
                known.missingFrom(stored).ifPresent(this::suspect);
            }
            witness = stored.stream().min(Comparator.comparing(Witness::name)).orElse(null);
            Version head = record();
            checked = time.instant();
            boolean isRestored = head.revision() > 0;
            boolean hasData = activity != 0 || known != null || backedUp || isRestored;
            // One node at a time is enough to raise the witness, and an idle cluster writes nothing.
            if (witness == null ? hasData : activity != witnessedActivity && witness.equals(known)) {
                raiseWitness(head, activity);
            }
            return current();
        } finally {
            lock.unlock();
        }
    }

    /** Requests must not queue up behind the checks of an unreachable store. */
    private void acquire() {
        try {
            if (lock.tryLock(service.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new DeadlineExceededException("the store has not answered the previous check for lost data");
    }

    /** Returns a number that changes when this node sees a commit, or 0 if it has seen none. */
    private int activity() {
        return service.status().topics().stream()
                .map(SyncStatus.TopicStatus::version)
                .filter(version -> !version.isAbsent())
                .mapToInt(Version::hashCode)
                .sum();
    }

    private void raiseWitness(Version head, int activity) {
        try {
            witness = Objects.requireNonNullElseGet(witness, Witness::create).raise(store, head);
            witnessedActivity = activity;
        } catch (SyncException e) {
            log.debug("Failed to raise the witness", e); // A full or read-only store must still allow a backup.
        }
    }

    private void suspect(String evidence) {
        if (unrecorded == null) {
            Loss loss = new Loss(Instant.ofEpochMilli(time.epochMillis()), node, evidence, false);
            unrecorded = loss;
            LogEvent.STORE_DATA_LOST.on(log).log("{}", loss.problem());
        }
    }

    /** Reads the record, adds this node's evidence if it is news, and returns the head of the topic. */
    private Version record() {
        while (true) {
            Page page = store.await(Loss.read(store.admin()));
            Loss stored = Loss.in(page).orElse(null);
            Loss own = unrecorded;
            Loss known = recorded;
            if (own == null
                    && known != null
                    && known.isOpen()
                    && (stored == null || stored.detected().isBefore(known.detected()))) {
                own = known; // The store has lost the record, too.
            }
            if (own == null || (stored != null && (stored.isOpen() || isSinceLastCheck(stored)))) {
                recorded = stored;
                unrecorded = null;
                return page.head();
            }
            own.replace(store, page);
        }
    }

    /** Such a record describes the same loss, even if an operator has already acknowledged it. */
    private boolean isSinceLastCheck(Loss stored) {
        Loss known = recorded;
        return stored.detected().isAfter(checked)
                && (known == null || !known.detected().equals(stored.detected()));
    }

    /** Returns the unacknowledged loss from memory. */
    public Optional<Loss> current() {
        return Optional.ofNullable(unrecorded)
                .or(() -> Optional.ofNullable(recorded))
                .filter(Loss::isOpen);
    }

    /** Acknowledges the loss that was detected at the given time. Returns false if that is not the open loss. */
    public boolean acknowledge(String detected) {
        acquire();
        try {
            Page page = store.await(Loss.read(store.admin()));
            Loss loss = Loss.in(page).filter(Loss::isOpen).orElse(null);
            if (loss == null || !loss.detected().toString().equals(detected)) {
                return false;
            }
            Loss acknowledged = new Loss(loss.detected(), loss.node(), loss.evidence(), true);
            boolean applied = acknowledged.replace(store, page);
            recorded = applied ? acknowledged : loss;
            return applied;
        } finally {
            lock.unlock();
        }
    }

    /** Starts to check in the background. */
    public void start() {
        RUNNING.put(service.backend().unwrap(), this);
        scheduler.schedule(() -> tick(0), Duration.ZERO);
    }

    private void tick(long number) {
        try {
            if (number % TICKS_PER_CHECK == 0 || (witness == null && activity() != 0)) {
                check();
            }
        } catch (RuntimeException e) {
            log.debug("Failed to check the store for lost data", e);
        }
        if (!closed) {
            scheduler.schedule(() -> tick(number + 1), TICK);
        }
    }

    /** Makes a last check if the store is reachable, because the evidence ends with this node. */
    @Override
    public void close() {
        closed = true;
        scheduler.close(); // interrupts a waiting call
        RUNNING.remove(service.backend().unwrap(), this);
        if ((witness != null || unrecorded != null) && service.backend().info().unreachableSince() == null) {
            tick(0);
        }
    }
}
