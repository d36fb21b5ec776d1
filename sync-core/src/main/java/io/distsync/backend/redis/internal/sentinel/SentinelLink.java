package io.distsync.backend.redis.internal.sentinel;

import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.backend.redis.internal.connection.Connector;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.ServerSettings;
import io.distsync.backend.redis.internal.connection.Session;
import io.distsync.backend.redis.internal.sentinel.SentinelReport.Address;
import io.distsync.backend.redis.internal.sentinel.SentinelReport.Phase;
import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link SentinelReport} of one sentinel current. It subscribes to the announcements of the sentinel, polls
 * it as well, and reconnects with back-off until it is closed.
 */
final class SentinelLink {

    /* Threads. Only tasks of the mailbox access the state and call the methods. */

    /** Operators configure this logger name for all connection events. */
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Replaces the subscription. A sentinel takes at least 100 ms from the announcement to the promotion. */
    private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration PEER_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The time for which the failover of a lost sentinel counts as running. The sentinel may have promoted a replica
     * and may return with that result. The other sentinels undo the promotion within two of their 10 s rounds of INFO.
     */
    private static final Duration ABANDONED_FAILOVER = Duration.ofSeconds(25);

    /**
     * The collaborators that all links of a backend share.
     *
     * @param onChange runs in the mailbox after the state of a link may have changed
     */
    record Context(RedisClient client, String master, Scheduler scheduler, Mailbox mailbox, Runnable onChange) {}

    private final Context context;
    private final RedisURI uri;
    private final @Nullable String expectedId;
    private final Set<String> denied = new HashSet<>();

    private @Nullable Attempt attempt;
    private @Nullable SentinelReport report;
    private @Nullable Throwable failure;
    private @Nullable String id;
    private Map<String, Address> peers = Map.of();
    private int failedAttempts;
    private boolean closed;

    /** @param expectedId the id of a discovered sentinel, whose address may pass to a sentinel of other servers */
    SentinelLink(Context context, RedisURI uri, @Nullable String expectedId) {
        this.context = context;
        this.uri = uri;
        this.expectedId = expectedId;
    }

    void connect() {
        if (!closed) {
            Attempt next = new Attempt();
            attempt = next;
            next.open();
        }
    }

    RedisURI uri() {
        return uri;
    }

    /** Returns the last report. A lost sentinel has none, unless it was running a failover. */
    @Nullable
    SentinelReport report() {
        return report;
    }

    /** Returns the reason why the sentinel does not respond, or {@code null} if it responds or is still being tried. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    boolean responds() {
        return report != null && failure == null;
    }

    boolean isSubscribed() {
        return responds() && attempt != null && attempt.subscribed;
    }

    /** Returns the last known id of the sentinel. */
    @Nullable
    String id() {
        return id;
    }

    /** Returns the other sentinels that this one knows, by id. */
    Map<String, Address> peers() {
        return peers;
    }

    /** Passes the id of the sentinel to the action, if it finds all replicas of the primary down. */
    void ifReplicasAreDown(Address primary, Consumer<String> action) {
        if (attempt != null && id != null && responds()) {
            attempt.ifReplicasAreDown(primary, id, action);
        }
    }

    /** Stops reconnecting. The result completes when an open connection is closed. */
    CompletableFuture<Void> close() {
        closed = true;
        return attempt == null ? CompletableFuture.completedFuture(null) : attempt.end();
    }

    private void onLost(Throwable cause) {
        if (failure == null) {
            warn("cannot be used", cause);
            forgetReport();
        }
        failure = cause;
        after(ServerSettings.RECONNECT_BACKOFF.delay(failedAttempts++), this::connect);
        context.onChange().run();
    }

    private void onDenied(String command, Throwable cause) {
        if (denied.add(command)) {
            warn("denies " + command, cause);
        }
    }

    private void warn(String problem, Throwable cause) {
        RedisLogEvent.STORE_SENTINEL
                .on(log)
                .log(
                        "The sentinel at {} {}, so this node may notice a failover or a failed replica late: {}",
                        Connector.nameOf(uri),
                        problem,
                        Failures.reason(cause));
    }

    @SuppressWarnings("ReferenceEquality") // a later report may have the same content
    private void forgetReport() {
        SentinelReport last = report;
        if (last == null || last.phase() == Phase.STABLE) {
            report = null;
            return;
        }
        after(ABANDONED_FAILOVER, () -> {
            if (report == last) {
                report = null;
                context.onChange().run();
            }
        });
    }

    private void after(Duration delay, Runnable task) {
        context.scheduler().schedule(() -> context.mailbox().post(task), delay);
    }

    /** One connection to the sentinel. Any failure ends it. */
    private final class Attempt {

        final CompletableFuture<StatefulRedisPubSubConnection<String, String>> connecting = Failures.capture(
                        () -> context.client().connectPubSubAsync(StringCodec.UTF8, uri))
                .toCompletableFuture();
        Scheduler.Cancellable nextPoll = () -> {};
        /** The number of the last poll. The reply to an earlier one may precede an announcement. */
        long polls;

        boolean subscribed;
        boolean ended;

        void open() {
            then(connecting, uri.getTimeout(), connection -> {
                SentinelCommands commands = new SentinelCommands(connection, context.master());
                connection.addListener(new RedisConnectionStateListener() {
                    @Override
                    public void onRedisDisconnected(RedisChannelHandler<?, ?> handler) {
                        post(() -> fail(new BackendUnavailableException("the connection was closed")));
                    }
                });
                then(
                        optional("SENTINEL MYID", commands.id(), ""),
                        REPLY_TIMEOUT,
                        reported -> onIdentified(commands, reported));
            });
        }

        private void onIdentified(SentinelCommands commands, String reported) {
            if (expectedId != null && !expectedId.equals(reported)) {
                fail(new BackendUnavailableException("the sentinel does not have the announced id " + expectedId));
                return;
            }
            id = reported.isEmpty() ? null : reported;
            commands.connection().addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    post(() -> onEvent(commands, commands.announcesFailover(channel, message)));
                }
            });
            CompletionStage<Boolean> subscription = commands.subscribe().thenApply(done -> true);
            then(optional("SUBSCRIBE", subscription, false), REPLY_TIMEOUT, allowed -> {
                subscribed = allowed;
                askForPeersRegularly(commands); // first, so that a starting node waits for the reports of the peers
                poll(commands);
            });
        }

        private void onEvent(SentinelCommands commands, boolean failoverStarted) {
            if (failoverStarted && report != null && failure == null) {
                report = report.promoting();
                context.onChange().run();
            }
            askForPeers(commands);
            poll(commands);
        }

        private void poll(SentinelCommands commands) {
            nextPoll.cancel();
            long number = ++polls;
            then(askForReport(commands), REPLY_TIMEOUT, reported -> {
                if (number == polls) {
                    report = reported;
                    failure = null;
                    failedAttempts = 0;
                    nextPoll = later(subscribed ? POLL_INTERVAL : FAST_POLL_INTERVAL, () -> poll(commands));
                    context.onChange().run();
                }
            });
        }

        void ifReplicasAreDown(Address primary, String voter, Consumer<String> action) {
            CompletionStage<Boolean> reply = connecting.thenCompose(
                    connection -> new SentinelCommands(connection, context.master()).areReplicasDown(primary));
            then(optional("SENTINEL REPLICAS", reply, false), REPLY_TIMEOUT, areDown -> {
                if (areDown) {
                    action.accept(voter);
                }
            });
        }

        private void askForPeersRegularly(SentinelCommands commands) {
            askForPeers(commands);
            later(PEER_INTERVAL, () -> askForPeersRegularly(commands));
        }

        /** Without the permission to ask for ids, the node could not verify a discovered sentinel. */
        private void askForPeers(SentinelCommands commands) {
            if (id != null) {
                then(optional("SENTINEL SENTINELS", commands.peers(), Map.of()), REPLY_TIMEOUT, found -> peers = found);
            }
        }

        /** Returns the fallback after an error reply, which an old sentinel or a user with few permissions gets. */
        private <R> CompletionStage<R> optional(String command, CompletionStage<R> reply, R fallback) {
            return reply.exceptionallyCompose(error -> {
                if (!Failures.isErrorReply(Futures.unwrap(error))) {
                    return CompletableFuture.failedFuture(error);
                }
                post(() -> onDenied(command, error));
                return CompletableFuture.completedFuture(fallback);
            });
        }

        private CompletionStage<SentinelReport> askForReport(SentinelCommands commands) {
            return commands.report().exceptionallyCompose(error -> {
                if (!Failures.isPermissionDenied(error)) {
                    return CompletableFuture.failedFuture(error);
                }
                post(() -> onDenied("SENTINEL MASTER", error));
                return commands.address();
            });
        }

        private <R> void then(CompletionStage<R> step, Duration timeout, Consumer<R> next) {
            Scheduler.Cancellable timer =
                    later(timeout, () -> fail(new BackendUnavailableException("no reply within " + Text.of(timeout))));
            step.whenComplete((result, error) -> {
                timer.cancel();
                post(error == null ? () -> next.accept(result) : () -> fail(Futures.unwrap(error)));
            });
        }

        private Scheduler.Cancellable later(Duration delay, Runnable task) {
            return context.scheduler().schedule(() -> post(task), delay);
        }

        private void post(Runnable task) {
            context.mailbox().post(() -> {
                if (!ended) {
                    task.run();
                }
            });
        }

        private void fail(Throwable cause) {
            var unused = end();
            onLost(cause);
        }

        /** Closes the connection, even if it opens later. The result does not wait for that. */
        CompletableFuture<Void> end() {
            ended = true;
            attempt = null;
            CompletableFuture<Void> closing =
                    connecting.thenCompose(Session::closeQuietly).exceptionally(neverOpened -> null);
            return connecting.isDone() ? closing : CompletableFuture.completedFuture(null);
        }
    }
}
