package io.distsync.backend.jdbc;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Watchdog;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.feed.Announcer;
import io.distsync.backend.jdbc.internal.feed.Feeds;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the database on a thread and a connection of its own. It receives notifications, and between them it sends
 * heartbeats. A heartbeat detects a silent connection, repairs lost notifications and finds work for the sweeper. If
 * notifications do not arrive, the monitor polls the heads instead. If the server refuses its connection, it polls through the
 * pool.
 */
final class Monitor {

    /** Runs statements on the monitor's own connection, or on one of the pool. */
    private interface Link {
        <R> R run(Database.Call<R> call) throws SQLException;
    }

    private static final Logger log = LoggerFactory.getLogger(Monitor.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(10);
    private static final Duration DESCRIBE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(2);

    /** Polling many topics takes at most a tenth of the time. */
    private static final int POLL_PAUSE_FACTOR = 9;

    private final Database database;
    private final Watchdog watchdog;
    private final JdbcSettings settings;
    private final Workers workers;
    private final Feeds feeds;
    private final Announcer announcer;
    private final Sweeper sweeper;
    private final JdbcTurns turns;
    private final StandbyWatch standby;
    private final Thread thread = new Thread(this::run, "distsync-jdbc-monitor");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final String probeChannel = "distsync_probe_" + UUID.randomUUID();

    private volatile @Nullable Connection connection;
    private volatile @Nullable Instant unreachableSince;
    private volatile long serverMillis;
    private volatile Map<String, String> details = Map.of();

    // Only the thread accesses these fields.
    private @Nullable Long incarnation;
    private int layout;
    private boolean borrowing;
    private boolean listening;

    /** Creates a monitor that is not running. */
    Monitor(
            Database database,
            Watchdog watchdog,
            JdbcSettings settings,
            Workers workers,
            Feeds feeds,
            Announcer announcer,
            Sweeper sweeper,
            JdbcTurns turns) {
        this.database = database;
        this.watchdog = watchdog;
        this.settings = settings;
        this.workers = workers;
        this.feeds = feeds;
        this.announcer = announcer;
        this.sweeper = sweeper;
        this.turns = turns;
        this.standby = new StandbyWatch(settings);
        thread.setDaemon(true);
    }

    /** Starts the thread. Further calls have no effect. */
    synchronized void start() {
        if (thread.getState() == Thread.State.NEW && !isClosed()) {
            thread.start();
        }
    }

    /** Returns the start of the current outage, or {@code null}. */
    @Nullable
    Instant unreachableSince() {
        return unreachableSince;
    }

    /** Returns the server's time at the latest heartbeat, or 0. */
    long serverMillis() {
        return serverMillis;
    }

    Map<String, String> details() {
        Map<String, String> all = new HashMap<>(standby.details());
        all.putAll(details);
        return all;
    }

    /** Stops the thread. */
    synchronized void close() {
        closed.countDown();
        Connection current = connection;
        if (current != null) {
            database.abort(current);
        }
    }

    void awaitTermination(long deadline) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
    }

    private void run() {
        for (int failures = 0; !isClosed(); failures++) {
            try {
                connectAndWatch();
            } catch (SQLException | RuntimeException | OutOfMemoryError e) {
                if (!isClosed()) {
                    failures = unreachableSince == null ? 0 : failures;
                    onFailure(e);
                    pause(backOff(failures));
                }
            }
        }
    }

    private void connectAndWatch() throws SQLException {
        borrow((dialect, pooled) -> true); // if the server has only one connection left, the calls need it
        Database.Session session;
        try {
            // With the interval, this timeout detects a silent connection within three heartbeats.
            session = database.connect(max(settings.heartbeat().multipliedBy(2), Duration.ofMillis(250)));
        } catch (BackendUnavailableException e) {
            if (!database.hasFailedWith(e, PostgresDialect.ErrorKind.CONNECTION_LIMIT)) {
                throw e;
            }
            pollThroughPool();
            return;
        }
        borrowing = false;
        connection = session.connection();
        try {
            watch(session.dialect(), session.connection());
        } finally {
            database.abort(session.connection());
        }
    }

    private void pollThroughPool() throws SQLException {
        listening = false;
        beat(this::borrow, false);
        describe(this::borrow);
        if (!borrowing || unreachableSince != null) {
            borrowing = true;
            onConnected();
        }
        for (Interval reconnect = new Interval(RECONNECT_INTERVAL); !reconnect.hasElapsed() && !isClosed(); ) {
            long start = System.nanoTime();
            beat(this::borrow, true);
            pause(pollPause(Duration.ofNanos(System.nanoTime() - start)));
        }
    }

    private <R> R borrow(Database.Call<R> call) {
        return workers.run("the heartbeat", Workers.Effect.NONE, call);
    }

    /** Returns when the backend closes, or when the pool needs the place of this connection on a full server. */
    private void watch(PostgresDialect dialect, Connection current) throws SQLException {
        Link link = new Link() {
            @Override
            public <R> R run(Database.Call<R> call) throws SQLException {
                return call.run(dialect, current);
            }
        };
        listening = listen(dialect, current);
        beat(link, false);
        describe(link);
        onConnected();
        Interval heads = new Interval(settings.heartbeat());
        Interval facts = new Interval(DESCRIBE_INTERVAL);
        Interval probe = new Interval(PROBE_INTERVAL);
        Duration tick = min(settings.heartbeat(), settings.sweep());
        while (!isClosed() && !workers.pool().isShutOut()) {
            long start = System.nanoTime();
            beat(link, heads.hasElapsed() || !listening);
            Duration duration = Duration.ofNanos(System.nanoTime() - start);
            if (!listening && probe.hasElapsed()) {
                listening = listen(dialect, current);
            }
            if (facts.hasElapsed()) {
                describe(link);
            } else if (workers.pool().dependsOnRoom()) {
                measureRoom(link);
            }
            if (listening) {
                receiveFor(tick, dialect, current);
            } else if (feeds.isEmpty()) {
                awaitFirstFeed(tick);
            } else {
                pause(min(tick, pollPause(duration)));
            }
        }
        turns.setListening(false);
    }

    /**
     * Starts to listen if a notification from another connection arrives. Behind a pooler, {@code LISTEN} succeeds, but the
     * notifications reach other clients. The probe therefore uses a channel that is otherwise silent.
     */
    private boolean listen(PostgresDialect dialect, Connection current) throws SQLException {
        if (workers.run("the probe", Workers.Effect.NONE, (same, other) -> same.sharesSessions(current, other))) {
            return false; // LISTEN would stay in a session of the application
        }
        dialect.listen(current, probeChannel);
        workers.run("the probe", Workers.Effect.NONE, (sender, other) -> {
            sender.send(other, probeChannel, List.of("probe"));
            return true;
        });
        if (dialect.receive(current, PROBE_TIMEOUT).isEmpty()) {
            return false;
        }
        dialect.listen(current, dialect.channel());
        return true;
    }

    private void receiveFor(Duration time, PostgresDialect dialect, Connection current) throws SQLException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0 && !isClosed(); left = end - System.nanoTime()) {
            List<String> lines = dialect.receive(current, Duration.ofNanos(left));
            lines.forEach(turns::onReceived);
            lines.forEach(announcer::onReceived);
        }
    }

    /** Pauses for at most the given time. A subscription that starts meanwhile must not wait that long for its first poll. */
    private void awaitFirstFeed(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0 && feeds.isEmpty() && !isClosed(); left = end - System.nanoTime()) {
            pause(min(POLL_INTERVAL, Duration.ofNanos(left)));
        }
    }

    private void beat(Link link, boolean withHeads) throws SQLException {
        List<String> topics = withHeads ? feeds.takeTopics() : List.of();
        PostgresDialect.Pulse pulse = link.run(watchdog.watch(
                (sql, on) -> {
                    database.limit().refresh(on);
                    return sql.heartbeat(on, topics);
                },
                () -> onFailure(new SQLException("the heartbeat could not be sent"))));
        if (incarnation != null && incarnation != pulse.incarnation()) {
            JdbcLogEvent.REPLACED.on(log).log("The database was restarted, promoted or restored");
            if (unreachableSince == null) { // each follower must check its own position
                feeds.setState(Feeds.State.DISCONNECTED);
                feeds.setState(Feeds.State.CONNECTED);
            }
        }
        incarnation = pulse.incarnation();
        serverMillis = pulse.serverMillis();
        layout = pulse.layout();
        turns.setListening(listening);
        for (String topic : topics) {
            Version head = pulse.heads().getOrDefault(topic, Version.ABSENT);
            feeds.ifFollowed(topic, listening ? feed -> feed.onHeartbeat(head) : feed -> feed.onPolled(head));
        }
        if (standby.isDue(pulse)) {
            feeds.setStalled(link.run(standby::stalledTopics));
        }
        if (pulse.needsSweep() && settings.sweeps()) {
            if (withHeads || feeds.isEmpty()) {
                sweeper.start();
            } else {
                beat(link, true); // the sweep must know which topics this node follows
            }
        }
    }

    private PostgresDialect.Room measureRoom(Link link) throws SQLException {
        boolean ownsSession = listening;
        PostgresDialect.Room room = link.run((dialect, current) -> dialect.measureRoom(current, ownsSession));
        workers.pool().setRoom(room);
        return room;
    }

    private void describe(Link link) throws SQLException {
        PostgresDialect.Room room = measureRoom(link);
        Map<String, String> facts = new HashMap<>(link.run(PostgresDialect::describe));
        facts.put("layout", Integer.toString(layout));
        facts.put("feed", listening ? "notifications" : "polling");
        if (!room.equals(PostgresDialect.Room.UNLIMITED)) {
            facts.put("freeConnections", Integer.toString(room.free()));
        }
        details = Map.copyOf(facts);
    }

    private void onConnected() {
        unreachableSince = null;
        feeds.setState(Feeds.State.CONNECTED);
        JdbcLogEvent.CONNECTED.on(log).log("Connected to the database: {}", new TreeMap<>(details));
        if (!listening) {
            JdbcLogEvent.POLLING
                    .on(log)
                    .log("Notifications do not arrive; polling for changes every {} ms", POLL_INTERVAL.toMillis());
        }
    }

    private void onFailure(Throwable failure) {
        String reason =
                failure instanceof SQLException error ? Database.reason(error) : String.valueOf(failure.getMessage());
        turns.setListening(false);
        Map<String, String> facts = new HashMap<>(details);
        facts.put("problem", reason);
        facts.compute(BackendInfo.REFUSED, (key, earlier) -> isRefusal(failure) ? "true" : null);
        details = Map.copyOf(facts);
        if (unreachableSince == null) {
            unreachableSince = Instant.now();
            workers.pool().discardConnections();
            feeds.setState(Feeds.State.DISCONNECTED);
            JdbcLogEvent.UNREACHABLE.on(log).log("The database is unreachable: {}", reason);
        }
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof RejectedException || failure instanceof JdbcSetupException;
    }

    /** Returns a random time, so that the nodes do not reconnect together. It grows to one heartbeat. */
    private Duration backOff(int failures) {
        long limit = Math.min(settings.heartbeat().toMillis(), 50L << Math.min(failures, 10));
        return Duration.ofMillis(ThreadLocalRandom.current().nextLong(limit / 2, limit + 1));
    }

    private void pause(Duration time) {
        try {
            var unused = closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // Only a listener can have interrupted this thread, and only close() may stop it.
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private static Duration pollPause(Duration poll) {
        return max(POLL_INTERVAL, poll.multipliedBy(POLL_PAUSE_FACTOR));
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    /** A period that starts again whenever it has elapsed. */
    private static final class Interval {

        private final long nanos;
        private long start = System.nanoTime();

        Interval(Duration period) {
            this.nanos = period.toNanos();
        }

        boolean hasElapsed() {
            long now = System.nanoTime();
            if (now - start < nanos) {
                return false;
            }
            start = now;
            return true;
        }
    }
}
