package io.distsync.boot.internal.method;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.message.Text;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The ordinary writes and the locks of one Spring transaction. It reports those that disagree with its outcome. */
final class WatchedTransaction implements TransactionSynchronization {

    /* Threads. Any thread may release a lock. Only the thread of the transaction does anything else. */

    private static final Logger log = LoggerFactory.getLogger(WatchedTransaction.class);
    private static final LogLimiter LOG_LIMITER = new LogLimiter();

    private final @Nullable String method = TransactionSynchronizationManager.getCurrentTransactionName();
    private final List<Runnable> checks = new ArrayList<>();
    private final Set<String> locks = ConcurrentHashMap.newKeySet();
    private final IdentityHashMap<Object, Long> writesAtSavepoint = new IdentityHashMap<>(1);
    private volatile @Nullable String releasedLock;
    private String lastWritten = "";
    private long writes;

    private WatchedTransaction() {}

    static boolean isWriting() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    static WatchedTransaction current() {
        if (TransactionSynchronizationManager.getResource(WatchedTransaction.class)
                instanceof WatchedTransaction known) {
            return known;
        }
        WatchedTransaction created = new WatchedTransaction();
        TransactionSynchronizationManager.registerSynchronization(created);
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

    void addLock(String name, CompletionStage<?> released) {
        locks.add(name);
        var unused = released.thenRun(() -> {
            if (locks.remove(name)) {
                releasedLock = name;
            }
        });
    }

    void removeLock(String name) {
        locks.remove(name);
    }

    /** Runs first, because the application may release its locks in its own {@code afterCommit}. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        locks.clear(); // These locks enclose the inner transaction, which is the right order.
        TransactionSynchronizationManager.unbindResourceIfPossible(WatchedTransaction.class);
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.bindResource(WatchedTransaction.class, this);
    }

    @Override
    public void savepoint(Object savepoint) {
        writesAtSavepoint.put(savepoint, writes);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        reportWritesAfter(writesAtSavepoint.getOrDefault(savepoint, 0L));
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        checks.forEach(Runnable::run);
    }

    @Override
    public void afterCommit() {
        String lock = releasedLock;
        if (lock != null && isFirst(LogEvent.LOCK_RELEASED_EARLY, lock)) {
            LogEvent.LOCK_RELEASED_EARLY
                    .on(log)
                    .log(
                            "Lock '{}' was released before {} committed, so the next holder can read outdated rows. Acquire"
                                    + " the lock outside the transaction, or use @SyncLocked, which holds it until the commit",
                            Text.printable(lock),
                            describe());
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
}
