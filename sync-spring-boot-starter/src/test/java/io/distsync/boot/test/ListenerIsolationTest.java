package io.distsync.boot.test;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.verifyNoInteractions;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.version.Version;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Tests that what listeners keep does not reach the next test. */
@SpringBootTest(classes = ListenerIsolationTest.Presence.class)
@AutoConfigureSync
@DirtiesContext
class ListenerIsolationTest {

    private static final Topic<String> USERS = Topic.of("users", String.class);
    private static final Topic<String> LEFT = Topic.of("left", String.class);
    private static final Topic<String> STUBBORN = Topic.of("stubborn", String.class);

    @Autowired
    private SyncService service;

    @Autowired
    private Presence presence;

    @Autowired
    private SyncTestStore store;

    @Autowired
    private SyncListenerRegistry registry;

    @MockitoBean
    private Display display;

    interface Display {
        void show(String user);
    }

    @RepeatedTest(3)
    void listenersHaveReceivedTheRemovals() {
        assertThat(presence.online()).isEmpty();
        assertThat(presence.left()).isEmpty();
        assertThat(service.map(LEFT).readAllAsync("").join().entries()).isEmpty();
        verifyNoInteractions(display);

        IntStream.range(0, 20).forEach(i -> service.map(USERS).put("user" + i, "here"));
        service.map(USERS).remove("user0");

        eventually().until(() -> presence.left().contains("user0"));
    }

    @Test
    void resetWaitsForALambda() {
        Set<String> keys = ConcurrentHashMap.newKeySet();
        try (SyncMap<String> map = service.map(Topic.of("keys", String.class))) {
            map.follow(Scope.entries(), Version.ABSENT, changes -> {
                service.fetchLatest(USERS); // a round trip, which is slower than the reset
                changes.forEach(change -> track(keys, change));
            });
            IntStream.range(0, 50).forEach(i -> map.put("key" + i, "value"));
            eventually().until(() -> keys.size() == 50);

            store.reset();

            assertThat(keys).isEmpty();
        }
    }

    @Test
    void listenerThatRestoresItsEntryDoesNotPreventTheReset() {
        service.map(STUBBORN).put("key", "value");

        store.reset();

        assertThat(service.map(STUBBORN).get("key")).isEmpty();
        assertThat(registry.ids()).allMatch(registry::isRunning);
    }

    @Test
    void listenerThatFailsOnARemovalIsStartedAgain() {
        service.map(Topic.of("fragile", String.class)).put("key", "value");

        store.reset();

        assertThat(registry.isRunning("fragile")).isTrue();
    }

    private static void track(Set<String> keys, MapChange<String> change) {
        if (change.versioned().present()) {
            keys.add(change.key());
        } else {
            keys.remove(change.key());
        }
    }

    record Presence(SyncService service, Display display, Set<String> online, Set<String> left) {

        @Autowired
        Presence(SyncService service, Display display) {
            this(service, display, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        }

        @SyncListener(topic = "users")
        void user(MapChange<String> change) {
            track(online, change);
            display.show(change.key());
            if (!change.versioned().present()) {
                service.map(LEFT).put(change.key(), "left");
            }
        }

        @SyncListener(topic = "left")
        void departure(MapChange<String> change) {
            track(left, change);
        }

        @SyncListener(topic = "stubborn")
        void restore(String key, @Nullable String value) {
            if (value == null) {
                service.map(STUBBORN).put(key, "again");
            }
        }

        @SyncListener(topic = "fragile", id = "fragile", errorHandling = ErrorHandling.STOP_LISTENER)
        void fail(String key, @Nullable String value) {
            if (value == null) {
                throw new IllegalStateException("expected");
            }
        }
    }
}
