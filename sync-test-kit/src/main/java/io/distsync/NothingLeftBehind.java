package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Fails a test that leaks a distsync thread or a subscription. The extension identifies threads by their name. It
 * tracks each subscription of a {@linkplain #watch watched} backend until the subscription itself is closed. Closing
 * the backend is not enough.
 *
 * <p>Register this extension before any extension that opens backends or services, so that the check runs after they
 * are closed:
 *
 * <pre>{@code
 * @RegisterExtension
 * final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();
 * }</pre>
 */
public final class NothingLeftBehind implements BeforeEachCallback, AfterEachCallback {

    private static final String THREAD_PREFIX = "distsync-";
    private static final Namespace NAMESPACE = Namespace.create(NothingLeftBehind.class);

    private final Set<WatchedSubscription> open = ConcurrentHashMap.newKeySet();

    /** Returns a wrapper that tracks the subscriptions of the backend. */
    public SyncBackend watch(SyncBackend backend) {
        return new WatchedBackend(backend);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        open.clear();
        context.getStore(NAMESPACE).put(Thread.class, new ThreadsBefore(libraryThreads()));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        ThreadsBefore before = context.getStore(NAMESPACE)
                .getOrDefault(Thread.class, ThreadsBefore.class, new ThreadsBefore(Set.of()));
        eventually().pollDelay(Duration.ZERO).untilAsserted(() -> {
            assertThat(open).as("subscriptions left open").isEmpty();
            assertThat(startedSince(before)).as("leaked threads").isEmpty();
        });
    }

    private static List<String> startedSince(ThreadsBefore before) {
        return libraryThreads().stream()
                .filter(thread -> !before.threads.contains(thread))
                .map(NothingLeftBehind::describe)
                .toList();
    }

    /** Avoids {@link Thread#getAllStackTraces}, which pauses the JVM and walks every stack. */
    static Set<Thread> libraryThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads;
        int count;
        do {
            threads = new Thread[2 * root.activeCount() + 1];
            count = root.enumerate(threads);
        } while (count == threads.length);
        return Arrays.stream(threads, 0, count)
                .filter(thread -> thread.isAlive() && thread.getName().startsWith(THREAD_PREFIX))
                .collect(Collectors.toSet());
    }

    private static String describe(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .limit(12)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining("", thread.getName() + " " + thread.getState(), ""));
    }

    private record ThreadsBefore(Set<Thread> threads) {}

    private final class WatchedBackend extends ForwardingSyncBackend {

        private final boolean acceptsParts;

        WatchedBackend(SyncBackend backend) {
            super(backend);
            acceptsParts = backend.acceptsParts();
        }

        @Override
        public boolean acceptsParts() {
            return acceptsParts;
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            return new WatchedSubscription(topic, scope, super.follow(topic, after, scope, listener));
        }
    }

    private final class WatchedSubscription implements Subscription {

        private final String topic;
        private final Scope scope;
        private final Subscription subscription;

        WatchedSubscription(String topic, Scope scope, Subscription subscription) {
            this.topic = topic;
            this.scope = scope;
            this.subscription = subscription;
            open.add(this);
        }

        @Override
        public void close() {
            subscription.close();
            open.remove(this);
        }

        @Override
        public String toString() {
            return scope + " of '" + topic + "'";
        }
    }
}
