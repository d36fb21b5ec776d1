package io.distsync.boot.web;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.web.Logins.Login;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.read.ViewReader;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open streams of an application. They end in the first phase of the shutdown, because the web server would wait for them in a
 * later one.
 */
final class OpenStreams extends AbstractLifecycle implements AutoCloseable {

    static final String LAST_EVENT_ID = "Last-Event-ID";

    /** Proxies must neither cache, compress nor buffer a stream. */
    static final Map<String, String> HEADERS = Map.of(
            "Content-Type", "text/event-stream",
            "Cache-Control", "no-store, no-transform",
            "X-Accel-Buffering", "no");

    private static final Logger log = LoggerFactory.getLogger(OpenStreams.class);

    /** One faulty value fails the streams of all browsers, again and again. */
    private static final Duration QUIET_AFTER_FAILURE = Duration.ofSeconds(10);

    /** Exceeds the pause before an {@code EventSource} reconnects. */
    private static final Duration TIME_TO_RECONNECT = Duration.ofSeconds(5);

    private final Duration keepAlive;
    private final Duration maxAge;
    private final Scheduler timer;
    private final Set<Stream> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final LogLimiter logLimiter = new LogLimiter();
    private volatile boolean stopped;

    OpenStreams(Duration keepAlive, Duration maxAge, Scheduler timer) {
        super(DEFAULT_PHASE);
        this.keepAlive = keepAlive;
        this.maxAge = maxAge;
        this.timer = timer;
    }

    /** Opens the view of a stream. The caller must start or end the result. */
    Stream open(
            SyncStream<?> source, @Nullable String lastEventId, Function<Object, byte[]> json, List<Login> admittedBy) {
        ViewReader<?> reader = source.source().readers().get();
        Consumer<Throwable> onFailure = cause -> logFailure(source, cause);
        return new Stream(
                source,
                reader,
                new StreamProtocol(source, reader, lastEventId, json, onFailure, keepAlive, TimeSource.system()::nanos),
                onFailure,
                admittedBy);
    }

    private void logFailure(SyncStream<?> source, Throwable cause) {
        String topic = source.source().topic().name();
        if (logLimiter.isDue(LogEvent.STREAM_FAILED, TimeSource.system().nanos(), QUIET_AFTER_FAILURE)) {
            LogEvent.STREAM_FAILED
                    .on(log)
                    .setCause(cause)
                    .log("A stream of topic '{}' failed; its browser receives the status FAILED and reconnects", topic);
        } else {
            log.debug("A stream of topic '{}' failed", topic, cause);
        }
    }

    static IllegalStateException heldBack(List<Class<?>> wrappers) {
        return new IllegalStateException(
                "A filter holds back the events of a SyncStream. Exclude the stream from the filters that wrap the response in "
                        + wrappers
                        + ". In a OncePerRequestFilter, let shouldNotFilter return true for the path of the stream");
    }

    int size() {
        return open.size();
    }

    private void tick() {
        open.forEach(Stream::requestKeepAlive);
        timer.schedule(this::tick, keepAlive);
    }

    @Override
    public void start() {
        stopped = false;
        setRunning(true);
    }

    @Override
    public void stop() {
        stopped = true;
        setRunning(false);
        open.forEach(Stream::end);
    }

    @Override
    public void close() {
        stop();
        timer.close();
    }

    /** Moves the bytes of one protocol to its connection, on the dispatcher of the service. */
    final class Stream {

        private final SyncStream<?> source;
        private final ViewReader<?> reader;
        private final StreamProtocol protocol;
        private final Consumer<Throwable> onFailure;
        private final List<Login> admittedBy;
        private final Runnable onLogout = this::revoke;
        private volatile Scheduler.Cancellable expiry = () -> {};
        private volatile @Nullable Connection connection;
        private volatile boolean keepAliveDue;
        private volatile boolean expired;
        private volatile boolean ended;

        private Stream(
                SyncStream<?> source,
                ViewReader<?> reader,
                StreamProtocol protocol,
                Consumer<Throwable> onFailure,
                List<Login> admittedBy) {
            this.source = source;
            this.reader = reader;
            this.protocol = protocol;
            this.onFailure = onFailure;
            this.admittedBy = admittedBy;
        }

        /** A stream that starts during the shutdown ends at once. An error status would keep the browser from reconnecting. */
        void start(Connection target) {
            connection = target;
            open.add(this);
            if (ticking.compareAndSet(false, true)) {
                timer.schedule(OpenStreams.this::tick, keepAlive);
            }
            // The browsers that have connected together return at different times.
            expiry = timer.schedule(
                    this::expire, maxAge.minusMillis(Randomness.current().nextLong(maxAge.toMillis() / 4)));
            admittedBy.forEach(login -> login.addListener(onLogout));
            reader.start(() -> step(target));
            if (stopped || ended) {
                end();
            }
        }

        /** Reports a fault of the application that breaks the connection. */
        void report(Throwable cause) {
            onFailure.accept(cause);
        }

        /** Releases the view of a stream that cannot start. */
        void abandon() {
            reader.close();
        }

        /** Signals that the connection can take more bytes. */
        void wake() {
            reader.wake();
        }

        private void requestKeepAlive() {
            keepAliveDue = true;
            reader.wake();
        }

        private void expire() {
            expired = true;
            reader.wake();
        }

        /** Leaves the response to the next step, because a logout must not wait for a write. */
        private void revoke() {
            ended = true;
            reader.wake();
        }

        /** Ends the response, even while a function of the application blocks the step. */
        void end() {
            ended = true;
            Connection target = connection;
            if (target != null) {
                target.close();
            }
            reader.wake();
        }

        private boolean step(Connection target) {
            try {
                if (!ended && !reader.isHandleClosed()) {
                    if (!target.isReady()) {
                        return false;
                    }
                    if (!protocol.hasEnded()) {
                        return sendNext(target);
                    }
                    if (expired) {
                        keepViewForReconnect();
                    }
                }
            } catch (IOException | RuntimeException e) {
                log.debug("Lost the connection of a stream", e);
            }
            ended = true;
            expiry.cancel();
            admittedBy.forEach(login -> login.removeListener(onLogout));
            reader.close();
            open.remove(this);
            target.close();
            return false;
        }

        /** The view would otherwise close with its last stream, and load again a moment later. */
        private void keepViewForReconnect() {
            timer.schedule(source.source().readers().get()::close, TIME_TO_RECONNECT);
        }

        private boolean sendNext(Connection target) throws IOException {
            if (expired) {
                protocol.expire();
            }
            if (keepAliveDue) {
                keepAliveDue = false;
                protocol.keepAlive();
            }
            byte[] piece = protocol.next();
            if (piece != null && piece.length > 0 && !ended) {
                target.write(piece);
            }
            return piece != null;
        }
    }
}
