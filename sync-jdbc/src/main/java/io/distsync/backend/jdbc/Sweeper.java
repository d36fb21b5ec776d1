package io.distsync.backend.jdbc;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.feed.Announcer;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.ServiceClosedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Expires overdue entries and drops idle topics, in bounded steps, whenever a heartbeat reports such work. Thread-safe. */
final class Sweeper {

    private static final Logger log = LoggerFactory.getLogger(Sweeper.class);

    private static final PostgresDialect.Locking WAIT = PostgresDialect.Locking.waitingFor(Duration.ofMillis(250));

    private final Workers workers;
    private final Announcer announcer;
    private final Outbox outbox;
    private final Duration secondLook;
    private final BiFunction<String, Selection, CompletableFuture<Page>> expireAndRead;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Set<String> waitingForLock = ConcurrentHashMap.newKeySet();

    private volatile boolean failing;

    /**
     * Creates an idle sweeper.
     *
     * @param secondLook the time that the subscribers of an idle topic have to report
     * @param expireAndRead waits for the head of a topic and expires the selected entries
     */
    Sweeper(
            Workers workers,
            Announcer announcer,
            Outbox outbox,
            Duration secondLook,
            BiFunction<String, Selection, CompletableFuture<Page>> expireAndRead) {
        this.workers = workers;
        this.announcer = announcer;
        this.outbox = outbox;
        this.secondLook = secondLook;
        this.expireAndRead = expireAndRead;
    }

    /** Starts a sweep unless one is running. */
    void start() {
        outbox.sweep();
        resume();
    }

    private void resume() {
        if (running.compareAndSet(false, true)) {
            step();
        }
    }

    private void step() {
        var unused = workers.submit("the sweep", Workers.Effect.NONE, (dialect, connection) -> {
                    workers.pool().limit().checkWrite("the sweep", connection);
                    return dialect.sweep(connection, secondLook, WAIT);
                })
                .whenComplete(this::onSwept);
    }

    private void onSwept(PostgresDialect.@Nullable Sweep sweep, @Nullable Throwable failure) {
        if (sweep != null) {
            sweep.heads().forEach(announcer::announce);
            sweep.busy().forEach(this::expireAfterLock);
        } else if (!failing && failure != null && !(failure instanceof ServiceClosedException)) {
            JdbcLogEvent.SWEEP_FAILED.on(log).log("Expiry is delayed: {}", failure.getMessage());
        }
        failing = sweep == null;
        if (sweep != null && sweep.progressed()) {
            step();
        } else {
            running.set(false);
        }
    }

    /**
     * A busy topic may be locked at every sweep, so its expiry waits for the lock like a commit. The sweep then continues, because
     * a burst would otherwise advance by one step for each heartbeat.
     */
    private void expireAfterLock(String topic, List<String> keys) {
        if (waitingForLock.add(topic)) {
            var unused = expireAndRead.apply(topic, Selection.keys(keys)).whenComplete((page, failure) -> {
                waitingForLock.remove(topic);
                if (page != null && page.entries().isEmpty()) {
                    resume();
                }
            });
        }
    }
}
