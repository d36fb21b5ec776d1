package io.distsync.registry;

import static io.distsync.internal.message.Text.printable;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Subscription;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.Listeners;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.lease.LossReason;
import io.distsync.registry.RegistrationState.Next;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one {@link Registration}. It applies each event to the {@link RegistrationState} and performs the action that
 * the new state requires.
 */
final class Registrant {

    /*
     * Threads. Updates, replies, losses, health changes and timers all become tasks of the mailbox, which guards the
     * mutable fields. Callers change "desired" and close "state" directly, so they see the effect when their call
     * returns. Listeners run, and the futures of callers complete, on callback threads.
     */

    private static final Logger log = LoggerFactory.getLogger(Registrant.class);

    /** The delay does not grow, because views retain a missing instance for only one lease after an outage. */
    private static final Backoff RETRY_BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(1));

    private final Callbacks callbacks;
    private final SyncMap<StoredInstance> map;
    private final RegistrationOptions options;
    private final String service;
    private final String id;
    private final Mailbox mailbox = Mailbox.direct(Callbacks::logFailure);
    private final Timers timers;
    private final LeasedEntry<StoredInstance> entry;
    private final EntryCommitter<StoredInstance> committer;
    private final @Nullable HealthChecker checker;
    private final PendingCallers callers = new PendingCallers();
    private final Listeners<RegistrationStatus> listeners;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicReference<RegistrationState> state = new AtomicReference<>(RegistrationState.NEW);

    /** The instance as the application has set it, regardless of health checks. */
    private final AtomicReference<ServiceInstance> desired;

    /** The desired instance of the last applied write, or {@code null} if there was none. */
    private @Nullable ServiceInstance accepted;

    private @Nullable ServiceInstance lastSent;
    private Scheduler.@Nullable Cancellable writeTimer;
    private volatile boolean healthy;

    Registrant(
            RecipeRuntime runtime, SyncMap<StoredInstance> map, ServiceInstance instance, RegistrationOptions options) {
        this.map = map;
        this.options = options;
        callbacks = runtime.callbacks();
        listeners = new Listeners<>(runtime, this::status, 1, ListenerLog::failed);
        service = instance.service();
        id = instance.id();
        desired = new AtomicReference<>(instance);
        timers = new Timers(mailbox, runtime.scheduler());
        var context = new LeasedEntry.Context<>(map, runtime.keeper(), mailbox::post);
        entry = context.entry(id, options.lease(), this::onLost);
        committer = new EntryCommitter<>(context);
        HealthCheck check = options.healthCheck();
        healthy = check == null;
        checker = check == null
                ? null
                : new HealthChecker(check, options.healthCheckOptions(), this::desired, this::onHealthChange, runtime);
    }

    CompletableFuture<RegistrationStatus> start() {
        CompletableFuture<RegistrationStatus> result = requestWrite();
        if (checker != null) {
            checker.start();
        }
        return result;
    }

    ServiceInstance instance() {
        return withHealth(desired());
    }

    RegistrationStatus status() {
        return state().status();
    }

    Subscription onStatus(Consumer<RegistrationStatus> listener) {
        return listeners.add(listener);
    }

    CompletableFuture<RegistrationStatus> update(UnaryOperator<ServiceInstance> update) {
        desired.updateAndGet(
                before -> validate(Objects.requireNonNull(update.apply(before), "the result of the update")));
        return requestWrite();
    }

    void close() {
        transition(RegistrationState::closed);
    }

    CompletableFuture<Void> whenEnded() {
        return ended;
    }

    Duration remaining() {
        return entry.remaining();
    }

    private RegistrationState state() {
        return Objects.requireNonNull(state.get());
    }

    private ServiceInstance desired() {
        return Objects.requireNonNull(desired.get());
    }

    private ServiceInstance withHealth(ServiceInstance instance) {
        return (healthy && options.isReady()) || instance.status() != InstanceStatus.UP
                ? instance
                : instance.withStatus(InstanceStatus.DOWN);
    }

    private ServiceInstance validate(ServiceInstance changed) {
        if (!changed.service().equals(service) || !changed.id().equals(id)) {
            throw new IllegalArgumentException("an update must not change service or id of an instance: '" + service
                    + "', '" + id + "' to '" + changed.service() + "', '" + changed.id() + "'");
        }
        return SyncRegistry.validate(changed, options);
    }

    // --- events -----------------------------------------------------------------------------------------------------

    private CompletableFuture<RegistrationStatus> requestWrite() {
        CompletableFuture<RegistrationStatus> result = new CompletableFuture<>();
        mailbox.post(() -> {
            callers.add(result);
            transition(this::detectChange);
        });
        return result;
    }

    private void onHealthChange(boolean up) {
        LogEvent.REGISTRY_HEALTH_TURNED
                .on(log)
                .log(
                        "Instance '{}' of service '{}' is {} according to its health check",
                        id,
                        service,
                        up ? "up" : "down");
        healthy = up;
        mailbox.post(() -> transition(this::detectChange));
    }

    private RegistrationState detectChange(RegistrationState before) {
        return instance().equals(lastSent) ? before : before.changed();
    }

    private void onLost(LossReason reason) {
        if (!status().isFinal()) {
            LogEvent.REGISTRY_ENTRY_LOST
                    .on(log)
                    .log("Instance '{}' of service '{}' lost its entry ({}); registering again", id, service, reason);
            transition(RegistrationState::lost);
        }
    }

    /** Applies the event immediately, and performs the resulting action in a later task. */
    private void transition(UnaryOperator<RegistrationState> event) {
        RegistrationStatus before = state.getAndUpdate(event).status();
        mailbox.post(this::step);
        if (status() != before) {
            listeners.publish();
        }
    }

    private void step() {
        if (committer.isInFlight()) {
            return;
        }
        RegistrationState current = state();
        updateWriteTimer(current.next());
        if (current.next() == Next.WRITE) {
            write(current.expected());
        } else if (current.next() == Next.DELETE) {
            delete(current.expected());
        } else {
            complete(callers.takeAll(), current.status());
            if (current.next() == Next.END) {
                end();
            }
        }
    }

    private void updateWriteTimer(Next next) {
        boolean delayed = next == Next.WRITE_AFTER_JITTER || next == Next.WRITE_AFTER_BACKOFF;
        if (delayed && writeTimer == null) {
            Duration delay = next == Next.WRITE_AFTER_JITTER ? randomJitter() : RETRY_BACKOFF.delay(0);
            writeTimer = timers.schedule(delay, () -> {
                writeTimer = null;
                transition(RegistrationState::due);
            });
        } else if (!delayed && writeTimer != null) {
            writeTimer.cancel();
            writeTimer = null;
        }
    }

    private Duration randomJitter() {
        return Duration.ofNanos(Randomness.current().nextLong(options.jitter().toNanos() + 1));
    }

    private void complete(List<CompletableFuture<RegistrationStatus>> futures, RegistrationStatus status) {
        futures.forEach(future -> callbacks.execute(() -> future.complete(status)));
    }

    private void end() {
        entry.release();
        if (checker != null) {
            checker.close();
        }
        map.close();
        ended.complete(null);
    }

    // --- writes -----------------------------------------------------------------------------------------------------

    private void write(@Nullable Version expected) {
        ServiceInstance requested = desired();
        lastSent = withHealth(requested);
        callers.startWrite();
        StoredInstance value =
                new StoredInstance(entry.leaseId(), options.lease().toMillis(), lastSent);
        send(
                entry.put(value),
                expecting(expected),
                () -> onWritten(requested),
                failure -> onWriteFailed(requested, failure));
    }

    private void delete(@Nullable Version known) {
        // Without a known version, the conflict reveals which registration wrote the entry.
        Version expected = known == null ? Version.ABSENT : known;
        Consumer<CommitBuilder<StoredInstance>> prepare = expected.isAbsent()
                ? expecting(expected)
                : expecting(expected).andThen(commit -> commit.delete(OutOfServiceMark.key(id)));
        send(entry.delete(), prepare, () -> transition(RegistrationState::ended), this::onDeleteFailed);
    }

    private Consumer<CommitBuilder<StoredInstance>> expecting(@Nullable Version version) {
        return version == null ? commit -> {} : commit -> commit.expect(id, version);
    }

    private void send(
            Write<StoredInstance> write,
            Consumer<CommitBuilder<StoredInstance>> prepare,
            Runnable onApplied,
            Consumer<Throwable> onFailure) {
        committer.commit(
                prepare,
                List.of(write),
                outcome -> {
                    if (outcome instanceof CommitOutcome.Conflict<StoredInstance> conflict) {
                        onConflict(conflict.failed().get(0).current());
                    } else {
                        onApplied.run();
                    }
                },
                onFailure);
    }

    private void onWritten(ServiceInstance requested) {
        if (status() == RegistrationStatus.RETRYING) {
            logRegistered(Objects.requireNonNull(lastSent));
        }
        accepted = requested;
        transition(before -> detectChange(before.written(entry.version())));
        complete(callers.takeCurrent(), status());
    }

    private void logRegistered(ServiceInstance stored) {
        if (accepted == null) {
            LogEvent.REGISTRY_REGISTERED
                    .on(log)
                    .log(
                            "Instance '{}' of service '{}' is registered at {}:{} with status {}",
                            id,
                            service,
                            stored.host(),
                            stored.port(),
                            stored.status());
        } else {
            LogEvent.REGISTRY_ENTRY_BACK.on(log).log("Instance '{}' of service '{}' is registered again", id, service);
        }
    }

    private void onWriteFailed(ServiceInstance requested, Throwable failure) {
        if (failure instanceof ServiceClosedException
                || failure instanceof RejectedException
                || failure instanceof IllegalArgumentException) {
            onRejected(requested, failure);
        } else if (failure instanceof UndecodableStateException) {
            // A write decodes only the conflicting entry, and this process can always decode its own entry.
            onOtherRegistration(RegistrationState::replaced);
        } else {
            log.debug("Failed to write instance '{}' of service '{}'", printable(id), printable(service), failure);
            transition(RegistrationState::writeFailed);
        }
    }

    /**
     * Reverts to the last accepted instance, unless the application has updated the instance again. The registration
     * ends if the store has never accepted it or the service is closed.
     */
    private void onRejected(ServiceInstance requested, Throwable failure) {
        LogEvent.REGISTRY_REFUSED
                .on(log)
                .setCause(failure)
                .log("The write of instance '{}' of service '{}' was rejected", id, service);
        boolean reverted = accepted != null && desired.compareAndSet(requested, accepted);
        List<CompletableFuture<RegistrationStatus>> failed;
        if (accepted == null || failure instanceof ServiceClosedException) {
            failed = callers.takeAll();
            transition(RegistrationState::ended);
        } else if (reverted) {
            failed = callers.takeAll();
            transition(RegistrationState::writeFailed);
        } else {
            failed = callers.takeCurrent();
            transition(before -> before.writeFailed().due());
        }
        failed.forEach(future -> callbacks.execute(() -> future.completeExceptionally(failure)));
    }

    private void onConflict(@Nullable Versioned<StoredInstance> current) {
        if (current == null || !current.present()) {
            transition(RegistrationState::foundNoEntry);
        } else if (current.value().registration().equals(entry.leaseId())) {
            transition(before -> before.foundOwnEntry(current.version()));
        } else {
            onOtherRegistration(before -> before.foundOtherEntry(current.version()));
        }
    }

    private void onOtherRegistration(UnaryOperator<RegistrationState> event) {
        transition(event);
        if (status() == RegistrationStatus.REPLACED) {
            LogEvent.REGISTRY_REPLACED
                    .on(log)
                    .log("Instance '{}' of service '{}' was replaced by a newer registration of its id", id, service);
        }
    }

    private void onDeleteFailed(Throwable failure) {
        log.debug(
                "Failed to delete instance '{}' of service '{}'; it expires with its lease",
                printable(id),
                printable(service),
                failure);
        transition(RegistrationState::ended);
    }
}
