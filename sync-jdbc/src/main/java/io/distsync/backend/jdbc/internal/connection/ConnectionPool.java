package io.distsync.backend.jdbc.internal.connection;

import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lends the connections of a node to its calls, and runs each call on a thread. Further connections open in the background,
 * so a call never depends on one: it takes the first connection that becomes free. Thread-safe.
 *
 * <p>The class is long because one monitor guards the waiting calls and the connections. {@link PoolSize} has the sizing rule.
 */
public final class ConnectionPool {

    /*
     * Threads. The monitor of this object guards all state. Calls, their callbacks, and the opening and closing of connections
     * run outside it. A call returns its connection before its callbacks run, but counts as running until they end, which
     * limits the number of threads.
     */

    /** The queue in which a call waits. Only common calls run beside others of their kind. */
    public enum Kind {
        /** Overtakes the other calls, and gets a further connection if the others stay occupied. */
        URGENT,
        /** Waits for a lock. It gets a second connection if the server has room, or else a part of the time of the only one. */
        BLOCKING,
        COMMON
    }

    /** A call. Unless it is withdrawn, the pool invokes exactly one of the methods, which must not throw. */
    public interface Borrower {

        /** Runs the call, and reports once whether the connection is still usable. */
        void run(Database.Session session, Consumer<Boolean> giveBack);

        void fail(Throwable failure);

        /** Reports that the deadline has passed. */
        void expire();
    }

    private record Request(Kind kind, Borrower borrower, long sinceNanos, long deadline) {}

    private record Idle(Database.Session session, long sinceNanos) {}

    /** The calls of one kind. */
    private static final class Line {
        final Deque<Request> waiting = new ArrayDeque<>();
        final int width;
        int running;

        Line(int width) {
            this.width = width;
        }

        int startable() {
            return Math.min(waiting.size(), width - running);
        }

        void insertByDeadline(Request request) {
            Deque<Request> earlier = new ArrayDeque<>();
            while (!waiting.isEmpty() && waiting.element().deadline() - request.deadline() <= 0) {
                earlier.push(waiting.remove());
            }
            waiting.push(request);
            earlier.forEach(waiting::push);
        }
    }

    /** A firewall or the server may have dropped a connection that was idle for this long. */
    private static final Duration VALIDATE_AFTER = Duration.ofSeconds(10);

    private static final Duration URGENT_PATIENCE = Duration.ofMillis(200);
    private static final Duration KEEP_SECOND = Duration.ofSeconds(3);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(1);
    private static final Duration TICK = Duration.ofMillis(50);

    /** Limits the threads that a data source without a timeout can block. */
    private static final int MAX_CONNECTING = 8;

    private final Database database;
    private final Scheduler scheduler;
    private final Duration timeout;
    private final ExecutorService threads;
    private final PoolSize size;
    private final Line urgent = new Line(1);
    private final Line blocking = new Line(1);
    private final Line common;
    private final List<Line> lines;

    /** The idle and the lent connections, without the discarded ones. */
    private final Set<Database.Session> sessions = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Deque<Idle> idle = new ArrayDeque<>();
    private int lent;
    private boolean opening;
    private int connecting;
    private boolean refused;
    private boolean urgentWasLast;
    private boolean ticking;
    private boolean shutDown;

    /** The call that has waited for the first connection. It does not expire, because creating the schema takes long. */
    private @Nullable Request opener;

    // The last time of each event.
    private long failedToGrowNanos = System.nanoTime() - PAUSE_AFTER_REFUSAL.toNanos();
    private long neededSecondNanos = System.nanoTime() - KEEP_SECOND.toNanos();
    private long blockedNanos = System.nanoTime();
    private long openingNanos;

    public ConnectionPool(Database database, Scheduler scheduler, JdbcSettings settings) {
        this.database = database;
        this.scheduler = scheduler;
        this.timeout = settings.timeout();
        this.size = new PoolSize(settings.connections() == null, System.nanoTime());
        this.common = new Line(settings.concurrentCalls());
        this.lines = List.of(urgent, blocking, common);
        AtomicInteger count = new AtomicInteger();
        this.threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "distsync-jdbc-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Queues a call that must not start after the deadline, which is a {@link System#nanoTime()}. */
    public void submit(Kind kind, long deadline, Borrower borrower) {
        queue(new Request(kind, borrower, System.nanoTime(), deadline), line(kind).waiting::add);
    }

    /** Queues a call that has waited before, ahead of the calls with a later deadline. */
    public void resubmit(Kind kind, long deadline, Borrower borrower) {
        try {
            queue(new Request(kind, borrower, System.nanoTime(), deadline), line(kind)::insertByDeadline);
        } catch (OutOfMemoryError noThread) {
            // The call is queued, and the other members of its group still need their outcomes.
        }
    }

    private void queue(Request request, Consumer<Request> insertion) {
        synchronized (this) {
            if (!shutDown) {
                insertion.accept(request);
                dispatch();
                return;
            }
        }
        request.borrower().fail(closed());
    }

    /** Removes the oldest calls of a type that may still start. The caller becomes responsible for their outcomes. */
    public synchronized <B extends Borrower> List<B> withdraw(
            Kind kind, Class<B> type, Predicate<B> condition, int limit) {
        List<B> withdrawn = new ArrayList<>();
        long now = System.nanoTime();
        for (Iterator<Request> requests = line(kind).waiting.iterator();
                requests.hasNext() && withdrawn.size() < limit; ) {
            Request request = requests.next();
            if (type.isInstance(request.borrower())
                    && now - request.deadline() <= 0
                    && condition.test(type.cast(request.borrower()))) {
                withdrawn.add(type.cast(request.borrower()));
                requests.remove();
            }
        }
        return withdrawn;
    }

    public SessionLimit limit() {
        return database.limit();
    }

    /** Returns whether other calls can proceed while one call blocks. */
    synchronized boolean hasSpare() {
        return sessions.size() > 1;
    }

    /** Returns whether the pool has no connection because the server is full. */
    public synchronized boolean isShutOut() {
        return refused && sessions.isEmpty();
    }

    public synchronized boolean dependsOnRoom() {
        dispatch();
        return size.dependsOnRoom();
    }

    public synchronized void setRoom(PostgresDialect.Room room) {
        size.setRoom(room);
        dispatch();
    }

    synchronized boolean affordsWaitConnection() {
        return !isShutOut() && size.affordsWaitConnection();
    }

    synchronized void setWaitConnection(boolean open) {
        size.setWaitConnection(open);
    }

    /** Runs a task without lending it a connection. Returns {@code false} if no thread is available. */
    boolean tryExecute(Runnable task) {
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            return false;
        }
    }

    /** Ensures that later calls use new connections. */
    public void discardConnections() {
        List<Idle> unused;
        synchronized (this) {
            unused = List.copyOf(idle);
            idle.clear();
            sessions.clear();
        }
        unused.forEach(this::release);
        dispatch();
    }

    /** Fails the calls that have not started. */
    public void shutDown() {
        List<Request> failed;
        synchronized (this) {
            shutDown = true;
            failed = removeWaiting(request -> true);
            threads.shutdown();
        }
        failed.forEach(request -> request.borrower().fail(closed()));
    }

    /** Waits for the running calls until the deadline, and closes the idle connections. */
    public void awaitTermination(long deadline) throws InterruptedException {
        try {
            threads.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            discardConnections();
        }
    }

    /** Starts the calls that can start, and adjusts the number of connections. */
    private synchronized void dispatch() {
        if (shutDown) {
            return;
        }
        for (Loan loan = nextLoan(); loan != null; loan = nextLoan()) {
            try {
                threads.execute(loan);
            } catch (OutOfMemoryError e) { // no thread is available, so the next tick tries again
                loan.undo();
                break;
            }
        }
        int startable = urgent.startable() + blocking.startable() + common.startable();
        size.update(lent + startable > 1, System.nanoTime());
        if (!opening && (sessions.isEmpty() ? startable > 0 : mayGrow(startable))) {
            if (connecting < MAX_CONNECTING) {
                threads.execute(this::open);
                connecting++;
            }
            opening = true;
            openingNanos = System.nanoTime();
        }
        closeSurplus();
        if (!ticking && (startable > 0 || hasSpare())) {
            ticking = true;
            scheduler.schedule(this::tick, TICK);
        }
    }

    /** Also stops waiting for a connection that is overdue, so that the next call makes a new attempt. */
    private void tick() {
        Duration limit =
                timeout.multipliedBy(2).plus(database.dialect() == null ? JdbcSettings.SETUP_TIMEOUT : Duration.ZERO);
        List<Request> failed;
        synchronized (this) {
            ticking = false;
            failed = opening && hasElapsed(openingNanos, limit) ? onOpenFailed(openingNanos, false) : List.of();
            dispatch();
        }
        failed.forEach(request -> request.borrower()
                .fail(new BackendUnavailableException(
                        "the data source has not opened a connection within " + limit.toMillis() + " ms")));
    }

    private @Nullable Loan nextLoan() {
        Line line = idle.isEmpty() ? null : nextLine();
        if (line == null) {
            return null;
        }
        urgentWasLast = line == urgent;
        line.running++;
        lent++;
        Request request = line.waiting.remove();
        boolean expired = System.nanoTime() - request.deadline() > 0 && !request.equals(opener);
        if (request.equals(opener)) {
            opener = null;
        }
        return new Loan(request, idle.pop(), expired);
    }

    /** Urgent calls alternate with the others, so that neither can starve. */
    private @Nullable Line nextLine() {
        boolean mayBlock = blocking.startable() > 0 && (hasSpare() || hasElapsed(blockedNanos, TICK));
        Line other = mayBlock ? blocking : common.startable() > 0 ? common : null;
        return urgent.startable() > 0 && (other == null || !urgentWasLast) ? urgent : other;
    }

    private boolean mayGrow(int startable) {
        return ((startable > 0 && sessions.size() < size.toGrow()) || needsAnother())
                && hasElapsed(failedToGrowNanos, PAUSE_AFTER_REFUSAL);
    }

    private boolean needsAnother() {
        boolean overdue =
                urgent.startable() > 0 && hasElapsed(urgent.waiting.element().sinceNanos(), URGENT_PATIENCE);
        // An overloaded server also lets single waits for a lock time out, and a new connection would add to its load.
        boolean stillBlocked =
                blocking.startable() > 0 && blocking.waiting.element().sinceNanos() - blockedNanos < TICK.toNanos();
        return hasSpare() ? overdue && size.hasRoom() : overdue || (stillBlocked && size.hasRoom());
    }

    private void closeSurplus() {
        int needed = blocking.running == 0 && hasElapsed(neededSecondNanos, KEEP_SECOND) ? 1 : 2;
        while (!shutDown && !idle.isEmpty() && sessions.size() > Math.max(needed, size.toKeep())) {
            Idle surplus = idle.removeLast();
            sessions.remove(surplus.session());
            threads.execute(() -> release(surplus));
        }
    }

    private void open() {
        long start = System.nanoTime();
        Database.Session session;
        try {
            session = database.connect(timeout);
        } catch (Throwable e) {
            onOpenFailed(start, database.hasFailedWith(e, PostgresDialect.ErrorKind.CONNECTION_LIMIT))
                    .forEach(request -> request.borrower().fail(e));
            return;
        } finally {
            synchronized (this) {
                connecting--;
            }
        }
        onOpened(session);
    }

    private synchronized void onOpened(Database.Session session) {
        if (sessions.isEmpty()) {
            opener = common.waiting.peek();
        } else {
            neededSecondNanos = System.nanoTime();
        }
        opening = false;
        refused = false;
        sessions.add(session);
        idle.push(new Idle(session, System.nanoTime()));
        dispatch();
    }

    /** Returns the calls that fail. A call that has only just arrived gets an attempt of its own. */
    private synchronized List<Request> onOpenFailed(long start, boolean serverIsFull) {
        opening = false;
        List<Request> failed = List.of();
        if (sessions.isEmpty()) {
            refused = serverIsFull;
            failed = removeWaiting(request ->
                    request.sinceNanos() - start <= 0 || hasElapsed(request.sinceNanos(), timeout.dividedBy(2)));
        } else {
            failedToGrowNanos = System.nanoTime();
        }
        dispatch();
        return failed;
    }

    private List<Request> removeWaiting(Predicate<Request> condition) {
        List<Request> removed = new ArrayList<>();
        for (Line line : lines) {
            while (!line.waiting.isEmpty() && condition.test(line.waiting.element())) {
                removed.add(line.waiting.remove());
            }
        }
        return removed;
    }

    private Line line(Kind kind) {
        return switch (kind) {
            case URGENT -> urgent;
            case BLOCKING -> blocking;
            case COMMON -> common;
        };
    }

    private void release(Idle connection) {
        database.release(connection.session().connection());
    }

    private static boolean hasElapsed(long sinceNanos, Duration time) {
        return System.nanoTime() - sinceNanos >= time.toNanos();
    }

    private static ServiceClosedException closed() {
        return new ServiceClosedException("the backend is closed");
    }

    /** A call that has received its connection. */
    private final class Loan implements Runnable {
        private final Request request;
        private final Idle connection;
        private final boolean expired;

        Loan(Request request, Idle connection, boolean expired) {
            this.request = request;
            this.connection = connection;
            this.expired = expired;
        }

        @Override
        public void run() {
            for (Loan loan = this; loan != null; loan = loan.finish()) {
                loan.serve();
            }
        }

        private void undo() {
            Line line = line(request.kind());
            line.waiting.push(request);
            line.running--;
            lent--;
            idle.push(connection);
        }

        private void serve() {
            if (hasElapsed(connection.sinceNanos(), VALIDATE_AFTER) && !Database.isAlive(connection.session())) {
                discardConnections();
                giveBack(false);
                submit(request.kind(), request.deadline(), request.borrower());
            } else if (expired) {
                giveBack(true);
                request.borrower().expire();
            } else {
                request.borrower().run(connection.session(), this::giveBack);
            }
        }

        private void giveBack(boolean usable) {
            Database.Session session = connection.session();
            boolean kept;
            synchronized (ConnectionPool.this) {
                lent--;
                if (request.kind() == Kind.BLOCKING && !expired) {
                    blockedNanos = System.nanoTime();
                    neededSecondNanos = blockedNanos;
                }
                kept = usable && sessions.contains(session);
                if (kept) {
                    idle.push(new Idle(session, System.nanoTime()));
                    closeSurplus();
                } else {
                    sessions.remove(session);
                }
                dispatch();
            }
            if (!kept) {
                database.abort(session.connection());
            }
        }

        /** Returns the next call for this thread. */
        private @Nullable Loan finish() {
            Thread.interrupted(); // an interrupt from a callback must not reach the next call
            synchronized (ConnectionPool.this) {
                line(request.kind()).running--;
                Loan next = nextLoan();
                dispatch();
                return next;
            }
        }
    }
}
