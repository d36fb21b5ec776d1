package io.distsync.backend.redis;

import io.distsync.backend.redis.Scripts.Kind;
import io.distsync.error.RejectedException;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One Redis server, as the rest of the backend uses it. {@link SessionManager} keeps the connections, {@link
 * ScriptRunner} runs scripts, and {@link ChannelSubscriptions} subscribes to channels. No method blocks.
 */
final class Server {

    /** Receives the events of a server. All methods except {@link #message} run on the scheduler thread. */
    interface Listener {

        /** Reports that the server accepts subscriptions. Earlier messages may have been missed. */
        void connected(Server server);

        /** Reports that no message arrives until the next call of {@link #connected}. */
        void disconnected(Server server);

        /** Reports that the server confirmed a subscription. */
        void subscribed(Server server, String channel);

        /** Reports that the server ended a subscription, with or without a request. */
        void unsubscribed(Server server, String channel);

        /** Delivers a message on a driver thread, in the order of publication. */
        void message(String channel, byte[] content);
    }

    private final Listener listener;
    private final SessionManager sessions;
    private final ScriptRunner scripts;
    private final ChannelSubscriptions channels;

    Server(
            SessionFactory factory,
            ServerSettings settings,
            Scheduler scheduler,
            TimeSource time,
            Listener listener,
            Runnable refreshTopology) {
        this.listener = listener;
        sessions = new SessionManager(factory, settings, scheduler, time, new SessionEvents(), refreshTopology);
        scripts = new ScriptRunner(factory.serverName(), sessions, settings);
        channels = new ChannelSubscriptions(sessions, settings.clustered());
    }

    void start() {
        sessions.start();
    }

    boolean isConnected() {
        return sessions.current() != null;
    }

    /** Returns the start of the current outage, or {@code null} while the server is connected. */
    @Nullable
    Instant unreachableSince() {
        return sessions.unreachableSince();
    }

    /** Returns the version and settings of the server, or the reason for a rejection. The result has no secrets. */
    Map<String, String> details() {
        Session session = sessions.current();
        if (session != null) {
            return session.info().details();
        }
        return sessions.unavailable() instanceof RejectedException rejected
                ? Map.of("problem", String.valueOf(rejected.getMessage()))
                : Map.of();
    }

    CompletionStage<List<?>> run(Kind kind, byte[][] keys, byte[][] arguments) {
        return scripts.run(kind, keys, arguments);
    }

    /** Runs plain commands. They must be safe to lose and to retry. */
    <R> CompletionStage<R> call(Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<R>> commands) {
        return sessions.withSession(session -> commands.apply(session.commands())
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        sessions.onCommandFailure(session, Failures.unwrap(failure));
                    }
                }));
    }

    void subscribe(List<byte[]> channelNames) {
        channels.subscribe(channelNames);
    }

    void unsubscribe(byte[] channelName) {
        channels.unsubscribe(channelName);
    }

    /** Stops reconnecting and closes the connections. The result completes when they are closed. */
    CompletableFuture<Void> close() {
        return sessions.close();
    }

    private final class SessionEvents implements SessionManager.Listener {

        @Override
        public void opened(Session session) {
            ChannelEvents events = new ChannelEvents(
                    listener::message,
                    channel -> sessions.postIfCurrent(session, () -> listener.subscribed(Server.this, channel)),
                    channel -> sessions.postIfCurrent(session, () -> listener.unsubscribed(Server.this, channel)));
            session.channelConnection().addListener(events);
        }

        @Override
        public void connected() {
            listener.connected(Server.this);
        }

        @Override
        public void disconnected() {
            listener.disconnected(Server.this);
        }
    }
}
