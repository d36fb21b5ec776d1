package io.distsync.backend.redis.internal.sentinel;

import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Session;
import io.distsync.backend.redis.internal.connection.SessionManager;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.sentinel.SentinelRule.Claim;
import io.distsync.backend.redis.internal.sentinel.SentinelRule.Primary;
import io.distsync.backend.redis.internal.sentinel.SentinelRule.Verdict;
import io.distsync.backend.redis.internal.sentinel.SentinelRule.Wait;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topology of a primary that sentinels monitor. It has a {@link Server} only while {@link SentinelRule} names a
 * primary. During a failover, requests therefore fail as not applied, and the service retries them until their
 * deadline. The old primary accepts writes for another 10 s or more, so its replies cannot reveal a failover (ADR 0035).
 */
public final class SentinelTopology implements Topology {

    /*
     * Threads. Tasks of the mailbox make all state changes, and callers read the volatile fields. The mailbox runs on
     * the driver thread that receives an announcement, so a busy scheduler cannot delay the end of a server.
     */

    /** Operators configure this logger name for all connection events. */
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    /** The time that a starting node waits for the other sentinels, one of which may be running a failover. */
    private static final Duration STARTUP_WAIT = Duration.ofSeconds(1);

    private final String name;
    private final RedisURI template;
    private final Function<RedisURI, Server> serverFactory;
    private final Runnable onMove;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final Mailbox mailbox = Mailbox.direct(this::onError);
    private final SentinelLinks links;
    private final RoleCheck roleCheck;
    private final CompletableFuture<Void> initialized = new CompletableFuture<>();

    private volatile @Nullable Server server;

    /** The reason why there is no server. */
    private volatile @Nullable Throwable problem;

    /** The start of an outage that preceded the current server, or {@code null} once that server was connected. */
    private volatile @Nullable Instant outageSince;

    private volatile String sentinels = "none tried";
    private volatile boolean closed;
    private @Nullable Primary primary;
    private boolean startupTimerSet;
    private boolean startupWaitOver;

    /**
     * Creates a topology that is not started yet.
     *
     * @param address the sentinels, and the connection settings for the primary
     * @param onMove runs on the scheduler thread after the server was removed or replaced
     */
    public SentinelTopology(
            RedisClient client,
            RedisURI address,
            Function<RedisURI, Server> serverFactory,
            Runnable onMove,
            Scheduler scheduler,
            TimeSource time) {
        String master = address.getSentinelMasterId();
        this.name = "sentinel master " + master;
        this.template = address;
        this.serverFactory = serverFactory;
        this.onMove = onMove;
        this.scheduler = scheduler;
        this.time = time;
        links = new SentinelLinks(new SentinelLink.Context(client, master, scheduler, mailbox, this::update), address);
        roleCheck = new RoleCheck(client, scheduler);
        outageSince = time.instant();
    }

    @Override
    public void start() {
        scheduler.schedule(() -> mailbox.post(links::connect), Duration.ZERO);
    }

    @Override
    public @Nullable Server at(int slot) {
        return server;
    }

    @Override
    public CompletionStage<Void> initialized() {
        return initialized;
    }

    @Override
    public NotAppliedException unavailable(int slot) {
        return closed ? Failures.backendClosed() : Failures.ofServer(name, problem);
    }

    /** Applies the rule again, because its verdict depends on whether the server is connected. */
    @Override
    public void refreshSoon() {
        mailbox.post(this::update);
    }

    @Override
    public void ifReplicasAreDown(Session session, Runnable action) {
        mailbox.post(() -> {
            if (!closed && primary != null) {
                links.ifReplicasAreDown(primary.address(), action);
            }
        });
    }

    private void update() {
        if (closed) {
            return;
        }
        links.discover();
        if (initialized.isDone() || startupWaitOver || links.areAllTried()) {
            decide();
        } else {
            limitStartupWait();
        }
        sentinels = links.summary();
    }

    private void decide() {
        apply(verdict());
        initialized.complete(null);
    }

    private Verdict verdict() {
        Server current = server;
        boolean connected = current != null && current.isConnected();
        if (connected) {
            outageSince = null;
        }
        return SentinelRule.decide(links.reports(), links.known(), connected ? primary : null);
    }

    private void limitStartupWait() {
        if (!startupTimerSet && !links.reports().isEmpty()) {
            startupTimerSet = true;
            scheduler.schedule(
                    () -> mailbox.post(() -> {
                        startupWaitOver = true;
                        update();
                    }),
                    STARTUP_WAIT);
        }
    }

    private void apply(Verdict verdict) {
        if (verdict instanceof Primary named) {
            use(named);
            return;
        }
        if (verdict instanceof Claim claim) {
            roleCheck.ifPrimary(claim.claimed().address().toUri(template), () -> mailbox.post(() -> accept(claim)));
            return;
        }
        Throwable cause =
                verdict instanceof Wait wait ? new BackendUnavailableException(wait.reason()) : links.failure();
        cause = cause == null ? new BackendUnavailableException("no sentinel responds") : cause;
        if (!initialized.isDone()) {
            SessionManager.logUnreachable(name, cause);
        }
        leave(cause);
    }

    /** The reports may have changed during the check of the role. */
    private void accept(Claim claim) {
        if (!closed && verdict().equals(claim)) {
            use(claim.claimed());
        }
    }

    private void use(Primary named) {
        if (primary == null || !primary.address().equals(named.address())) {
            leave(new BackendUnavailableException("the sentinels name " + named.address() + " as the primary"));
            Server next = serverFactory.apply(named.address().toUri(template));
            server = next;
            scheduler.schedule(onMove, Duration.ZERO);
            next.start();
        }
        primary = named;
    }

    /** Closes the connections to the primary. A commit in flight then has an unknown outcome, and is retried. */
    private void leave(Throwable cause) {
        problem = cause;
        Server previous = server;
        if (previous == null) {
            return;
        }
        Instant since = unreachableSince();
        outageSince = since == null ? time.instant() : since;
        server = null;
        primary = null;
        var unused = previous.retire(Failures.ofServer(name, cause));
        scheduler.schedule(onMove, Duration.ZERO);
        SessionManager.logLost(name, cause);
    }

    /** Stops using the primary until the next report, because an announcement may have been lost. */
    private void onError(Throwable error) {
        log.debug("Failed to process an event of the sentinels", error);
        leave(error);
        initialized.complete(null);
    }

    @Override
    public @Nullable Instant unreachableSince() {
        Server current = server;
        Instant earlier = outageSince;
        if (current == null) {
            return earlier;
        }
        Instant since = current.unreachableSince();
        return since == null || earlier == null ? since : earlier;
    }

    @Override
    public boolean mayRespond() {
        boolean starting = !initialized.isDone();
        Server current = server;
        return current == null ? starting : current.mayRespond();
    }

    @Override
    public Map<String, String> details() {
        Map<String, String> details = new LinkedHashMap<>();
        Server current = server;
        Throwable cause = problem;
        if (current != null) {
            details.putAll(current.details());
        } else if (cause != null) {
            NotAppliedException failure = Failures.ofServer(name, cause);
            details.put("problem", String.valueOf(failure.getMessage()));
            details.putAll(Failures.detailsOfRefusal(failure));
        }
        details.put("sentinels", sentinels);
        return details;
    }

    @Override
    public CompletableFuture<Void> close() {
        closed = true;
        initialized.complete(null);
        CompletableFuture<CompletableFuture<Void>> closing = new CompletableFuture<>();
        mailbox.post(() -> {
            roleCheck.close();
            Server last = server;
            closing.complete(last == null ? links.close() : CompletableFuture.allOf(last.close(), links.close()));
        });
        return closing.thenCompose(Function.identity());
    }
}
