package io.distsync.boot.internal.method;

import io.distsync.internal.concurrent.TransactionWatch.Participant;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.recipe.CloseAwaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The locks that one Spring transaction keeps, the actions that follow its commit, and the writes that its rollback does not undo. */
final class WatchedTransaction implements TransactionSynchronization, PriorityOrdered {

    /* Threads. Only the thread of the transaction calls. */

    private static final Logger log = LoggerFactory.getLogger(WatchedTransaction.class);
    private static final LogLimiter LOG_LIMITER = new LogLimiter();
    private static final int RELEASES_AT_ONCE = 100;

    private final @Nullable String method = TransactionSynchronizationManager.getCurrentTransactionName();
    private final List<Runnable> checks = new ArrayList<>();
    private final Map<Object, Participant> participants = new HashMap<>();
    private final Map<Object, Runnable> followUps = new LinkedHashMap<>();
    private final IdentityHashMap<Object, Savepoint> savepoints = new IdentityHashMap<>(1);
    private String lastWritten = "";
    private long writes;

    private record Savepoint(long writes, int followUps) {}

    private WatchedTransaction() {}

    static boolean isActive() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    static boolean isWriting() {
        return isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    static WatchedTransaction current() {
        if (TransactionSynchronizationManager.getResource(WatchedTransaction.class)
                instanceof WatchedTransaction known) {
            return known;
        }
        WatchedTransaction created = new WatchedTransaction();
        TransactionSynchronizationManager.registerSynchronization(created);
        TransactionSynchronizationManager.registerSynchronization(created.new Ending());
        created.resume();
        return created;
    }

    void addCheck(Runnable check) {
        checks.add(check);
    }

    void addWrite(String target) {
        lastWritten = target;
        writes++;
    }

    void enlist(Object key, Supplier<@Nullable Participant> participant) {
        participants.computeIfAbsent(key, absent -> participant.get());
    }

    void addFollowUp(Object key, Runnable action) {
        followUps.put(key, action);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(WatchedTransaction.class);
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.bindResource(WatchedTransaction.class, this);
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, new Savepoint(writes, followUps.size()));
    }

    @Override
    public void savepointRollback(Object savepoint) {
        Savepoint earlier = savepoints.getOrDefault(savepoint, new Savepoint(0, 0));
        followUps.keySet().stream().skip(earlier.followUps()).toList().forEach(followUps::remove);
        reportWritesAfter(earlier.writes());
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        checks.forEach(Runnable::run);
        if (!readOnly) {
            participants.values().forEach(Participant::beforeCommit);
        }
    }

    @Override
    public void afterCompletion(int status) {
        TransactionSynchronizationManager.unbindResourceIfPossible(WatchedTransaction.class);
        if (status == STATUS_ROLLED_BACK) {
            reportWritesAfter(0);
        }
    }

    private void reportWritesAfter(long earlierWrites) {
        if (writes > earlierWrites && isFirst(LogEvent.WRITE_NOT_ROLLED_BACK, lastWritten)) {
            LogEvent.WRITE_NOT_ROLLED_BACK
                    .on(log)
                    .log(
                            "The rollback of {} did not undo its write to {}. Write after the commit, or through"
                                    + " SyncTransactions.current() in PostgreSQL mode. If the write should stay, make it outside"
                                    + " the transaction",
                            describe(),
                            lastWritten);
        }
    }

    /** A {@code TransactionTemplate} has no method, so the start of a name such as {@code order:42} stands for it. */
    private boolean isFirst(LogEvent event, String name) {
        return LOG_LIMITER.isFirst(event, method != null ? method : name.split(":", 2)[0]);
    }

    private String describe() {
        return method == null ? "a transaction" : "the transaction of " + method;
    }

    /** Follows the writes of the caches, which the next holder or run must see. Its priority precedes a listener of any order. */
    private final class Ending implements TransactionSynchronization, PriorityOrdered {

        @Override
        public int getOrder() {
            return LOWEST_PRECEDENCE;
        }

        /** Thousands of releases at once would time out behind each other. A store that is silent receives them anyway. */
        private void endInBatches(List<Participant> all) {
            CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
            boolean isResponding = true;
            for (int from = 0; from < all.size(); from += RELEASES_AT_ONCE) {
                if (isResponding) {
                    CloseAwaiter.await(sent, Duration.ofSeconds(3));
                    isResponding = sent.isDone();
                }
                sent = CloseAwaiter.all(all.subList(from, Math.min(all.size(), from + RELEASES_AT_ONCE)).stream()
                        .map(Participant::end));
            }
            CloseAwaiter.await(sent);
        }

        @Override
        public void afterCompletion(int status) {
            if (!participants.isEmpty()) {
                endInBatches(List.copyOf(participants.values()));
            }
            // A scope that has joined a finished transaction reports STATUS_UNKNOWN.
            if (status != STATUS_ROLLED_BACK) {
                followUps.values().forEach(Runnable::run);
            }
        }
    }
}
