package io.distsync.internal.recipe.cache;

import io.distsync.MapListener;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.Claim;
import io.distsync.backend.CacheStore.Fill;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache store of a backend that has none. It holds no values, and sends the invalidations of all caches through one
 * topic. A message is a value with these lines: the sender, the settling time in milliseconds, the cache and its keys.
 * A message without keys clears the cache.
 *
 * <p>This class follows the backend directly. A {@link MapListener} could overflow during a burst of this node's own
 * writes, and its reset would empty all caches.
 */
public final class TopicCacheStore implements CacheStore, InvalidationMessages {

    /* Threads. Any thread may write. The backend calls the feed one event at a time. LoadTokens is thread-safe. */

    public static final Topic<String> TOPIC = Topic.of("sync-cache-invalidations", String.class);

    private static final Logger log = LoggerFactory.getLogger(TopicCacheStore.class);
    private static final int STRIPE = 0;
    private static final int HEADER_LINES = 3;
    private static final String NO_SENDER = "-";

    private final String sender = Randomness.uuid().toString();
    private final SyncBackend backend;
    private final RecipeMap<String> topic;
    private final LoadTokens tokens;
    private volatile Subscription subscription = () -> {};
    private volatile boolean reachable;

    private TopicCacheStore(SyncService service) {
        backend = service.backend();
        topic = RecipeMap.of(service.map(TOPIC));
        tokens = new LoadTokens(topic.time());
    }

    /** Opens the store of the service's backend, or else one of this class. The caller closes it. */
    public static CacheStore unlessBackendHasOne(SyncService service) {
        return service.backend().openCacheStore().orElseGet(() -> new TopicCacheStore(service));
    }

    @Override
    public int stripes() {
        return 1;
    }

    @Override
    public boolean holdsValues() {
        return false;
    }

    @Override
    public void start(Listener listener) {
        subscription = backend.follow(TOPIC.name(), Version.ABSENT, Scope.entries(), new Feed(listener));
    }

    @Override
    public CompletionStage<Reply> read(Address key, @Nullable Claim claim) {
        return reachable ? CompletableFuture.completedFuture(tokens.read(key, claim)) : unreachable();
    }

    @Override
    public CompletionStage<Reply> hold(Address key, long token, Duration time) {
        return CompletableFuture.completedFuture(tokens.hold(key, token, time));
    }

    @Override
    public CompletionStage<Reply> fill(Address key, Fill fill) {
        Reply reply = tokens.fill(key, fill);
        return reachable ? CompletableFuture.completedFuture(reply) : unreachable();
    }

    @Override
    public CompletionStage<Reply> put(Address key, byte[] value, Duration timeToLive) {
        throw new UnsupportedOperationException("this store holds no values");
    }

    @Override
    public CompletionStage<Reply> evict(List<Address> keys, Duration settlingTime) {
        return send(keys.get(0).cache(), keys, settlingTime, tokens.evict(keys, settlingTime));
    }

    @Override
    public CompletionStage<Reply> clear(String cache, int stripe, Duration settlingTime) {
        return send(cache, List.of(), settlingTime, tokens.clear(cache, settlingTime));
    }

    private CompletionStage<Reply> send(String cache, List<Address> keys, Duration settlingTime, long position) {
        if (!reachable) {
            return unreachable();
        }
        String message = message(sender, cache, keys.stream().map(Address::id).toList(), settlingTime);
        try {
            return topic.putAsync("", message).thenApply(sent -> new Reply(position, true));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public Payload messageToAll(String cache, List<String> ids, Duration settlingTime) {
        return Payload.of(message(NO_SENDER, cache, ids, settlingTime), topic.format());
    }

    private static String message(String sender, String cache, List<String> ids, Duration settlingTime) {
        StringJoiner message = new StringJoiner("\n")
                .add(sender)
                .add(Long.toString(settlingTime.toMillis()))
                .add(cache);
        ids.forEach(message::add);
        return message.toString();
    }

    private static CompletionStage<Reply> unreachable() {
        return CompletableFuture.failedFuture(
                new BackendUnavailableException("the store of the caches cannot be reached"));
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return backend.catchUp(TOPIC.name());
    }

    @Override
    public void close() {
        subscription.close();
        reachable = false;
    }

    private final class Feed implements ChangeListener {

        private final Listener listener;

        Feed(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void onSnapshot(Page page) {
            reportGap();
        }

        @Override
        public void onReset(Version from, Version to) {
            reportGap();
        }

        @Override
        public void onChanges(List<Change> changes) {
            for (Change change : changes) {
                try {
                    receive(Objects.requireNonNull(change.payload()).value(topic.format()));
                } catch (RuntimeException e) {
                    log.debug("Treating a malformed invalidation as a gap", e);
                    reportGap();
                }
            }
        }

        private void receive(String message) {
            if (message.startsWith(sender)) {
                return;
            }
            List<String> lines = message.lines().toList();
            Duration settlingTime = Duration.ofMillis(Long.parseLong(lines.get(1)));
            String cache = lines.get(2);
            List<Address> keys = lines.stream()
                    .skip(HEADER_LINES)
                    .map(id -> new Address(cache, STRIPE, id))
                    .toList();
            if (keys.isEmpty()) {
                listener.onClear(cache, STRIPE, tokens.clear(cache, settlingTime));
            } else {
                long position = tokens.evict(keys, settlingTime);
                keys.forEach(key -> listener.onInvalidation(key, position));
            }
        }

        private void reportGap() {
            tokens.voidAll();
            listener.onGap(STRIPE);
        }

        @Override
        public void onState(FeedState feed) {
            State state = switch (feed) {
                case CURRENT -> State.CONNECTED;
                case RESYNCING -> State.FEED_DOWN;
                case STALE -> State.UNREACHABLE;
            };
            if (!reachable) {
                tokens.voidAll(); // loads during the outage may have returned newer values than these loads will
            }
            reachable = state != State.UNREACHABLE;
            listener.onState(STRIPE, state, Duration.ZERO);
        }
    }
}
