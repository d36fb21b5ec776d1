package io.distsync.internal.recipe.queue;

import io.distsync.SyncService;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.message.Text;
import io.distsync.lease.Release;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The exclusive locks that the transactions of each thread keep, so that the next holder reads what they have committed. */
public final class KeptLocks {

    /*
     * Threads. Only a thread itself adds to its locks. JTA may end a transaction on another thread. The map is static, as the
     * transactions of a thread are.
     */

    private static final Logger log = LoggerFactory.getLogger(KeptLocks.class);

    private static final int NAMES_IN_MESSAGE = 10;

    private static final Map<Thread, Map<Key, Kept>> BY_THREAD = new ConcurrentHashMap<>();

    private record Key(SyncService service, String topic) {}

    private KeptLocks() {}

    /** Keeps an exclusive lock until the transaction of the calling thread ends. Does nothing if there is none. */
    public static void keep(HoldHandle handle) {
        Hold hold = handle.hold();
        if (hold.isExclusive()) {
            Key key = new Key(
                    hold.queue().runtime().service(), hold.queue().map().topic().name());
            TransactionWatch.get().enlist(hold, () -> hold.keep() ? add(key, hold) : null);
        }
    }

    private static Kept add(Key key, Hold hold) {
        Kept added = new Kept(key, hold);
        BY_THREAD.compute(added.thread, (thread, known) -> {
            Map<Key, Kept> locks = known == null ? new ConcurrentHashMap<>() : known;
            locks.merge(key, added, (outer, inner) -> outer.hold.equals(hold) ? outer : inner);
            return locks;
        });
        return added;
    }

    /** Returns the lock if a transaction of the calling thread keeps it. That transaction may be suspended. */
    public static @Nullable Kept find(LeaseQueues queues, String name) {
        Map<Key, Kept> locks = BY_THREAD.get(Thread.currentThread());
        Kept kept = locks == null ? null : locks.get(new Key(queues.service(), queues.topicName(name)));
        return kept != null && kept.hold.isValid() ? kept : null;
    }

    /** Returns another thread that has released the lock, but whose transaction still keeps it. */
    public static Optional<Thread> otherKeeperOf(LeaseQueues queues, String name) {
        Key key = new Key(queues.service(), queues.topicName(name));
        return BY_THREAD.values().stream()
                .flatMap(locks -> Stream.ofNullable(locks.get(key)))
                .filter(kept -> kept.hold.whenUnused().isDone())
                .map(kept -> kept.thread)
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .findAny();
    }

    /** Names the locks that the calling thread has released, and that only its transactions still keep. */
    public static Optional<String> describeReleased() {
        List<String> names = BY_THREAD.getOrDefault(Thread.currentThread(), Map.of()).values().stream()
                .filter(kept -> kept.hold.whenUnused().isDone())
                .limit(NAMES_IN_MESSAGE + 1)
                .map(kept -> "'" + Text.printable(kept.hold.queue().name()) + "'")
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(names.stream()
                        .limit(NAMES_IN_MESSAGE)
                        .sorted()
                        .collect(Collectors.joining(", ", "", names.size() > NAMES_IN_MESSAGE ? " and others" : "")));
    }

    /** One lock of one transaction. */
    public static final class Kept implements TransactionWatch.Participant {

        private final Thread thread = Thread.currentThread();
        private final Key key;
        private final Hold hold;
        private boolean isUsedByReaders;

        private Kept(Key key, Hold hold) {
            this.key = key;
            this.hold = hold;
        }

        /** Waits until the thread's earlier grant is closed, and returns a new one. Returns nothing if the lock stays busy or is lost. */
        public Optional<HoldHandle> acquireAgain(Duration wait, HoldOptions options, boolean shared) {
            try {
                if (!shared || !isUsedByReaders) {
                    hold.whenUnused().get(wait.toNanos(), TimeUnit.NANOSECONDS);
                }
            } catch (TimeoutException | ExecutionException busy) {
                return Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotAppliedException("interrupted while waiting for " + hold.queue(), e);
            }
            isUsedByReaders = shared;
            return hold.resume(options.maximumHold()) ? Optional.of(new HoldHandle(hold)) : Optional.empty();
        }

        @Override
        public void beforeCommit() {
            if (!hold.isValid()) {
                throw new NotAppliedException(
                        hold.queue() + " was lost before the commit, so the transaction was rolled back");
            }
        }

        @Override
        public CompletableFuture<?> end() {
            BY_THREAD.computeIfPresent(thread, (same, locks) -> {
                locks.remove(key, this);
                return locks.isEmpty() ? null : locks;
            });
            return hold.releaseKept().thenAccept(release -> {
                if (release == Release.ALREADY_LOST && hold.claimLossReport()) {
                    HoldHandle.logLoss(log, hold.queue().toString(), "the transaction that kept it");
                }
            });
        }
    }
}
