package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests views whose application code throws. */
class ViewFailuresTest {

    private static final Topic<String> TOPIC = Topic.of("words", String.class);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend backend = new RemoteBackend(store);
    private final AtomicBoolean fails = new AtomicBoolean();

    @AfterEach
    void close() {
        backend.close();
        store.close();
    }

    static Stream<Runnable> failures() {
        return Stream.of(
                () -> {
                    throw new IllegalStateException("own failure");
                },
                () -> {
                    throw new NoClassDefFoundError("own failure");
                });
    }

    @ParameterizedTest
    @MethodSource("failures")
    @DisplayName("F82: any exception of a codec makes only its entry undecodable")
    void codecFailsForOneEntry(Runnable failure) {
        backend.write(TOPIC, List.of("a", "c"), "good");
        backend.write(TOPIC, List.of("b"), "bad");
        try (SyncService node = failingOnBad(failure).build()) {
            SyncMap<String> map = node.map(TOPIC);
            MapReplica<String> replica = map.replica();

            assertThat(replica.get("c")).isPresent();
            assertThatThrownBy(() -> replica.get("b")).isInstanceOf(UndecodableStateException.class);
            assertThat(replica.status().state()).isEqualTo(FeedState.STALE);

            backend.write(TOPIC, List.of("b"), "good");
            assertThat(replica.status().state()).isEqualTo(FeedState.CURRENT);

            backend.write(TOPIC, List.of("a"), "bad");
            assertThat(replica.status().state()).isEqualTo(FeedState.STALE);
            assertThat(replica.get("a").orElseThrow().value()).isEqualTo("good");
        }
    }

    @Test
    void callReceivesTheExceptionOfTheCodec() {
        backend.write(TOPIC, List.of("a"), "bad");
        fails.set(true);
        try (SyncService node = failingOnBad(this::failIfAsked).build()) {
            assertThatThrownBy(() -> node.map(TOPIC).get("a"))
                    .isExactlyInstanceOf(IllegalStateException.class)
                    .hasMessage("own failure");
        }
    }

    @Test
    void meterThatFailsForAnUndecodableEntryHidesNoOtherEntry() {
        backend.write(TOPIC, List.of("a"), "{");
        backend.write(TOPIC, List.of("b"), "\"good\"");
        SyncMetrics broken = new SyncMetrics() {
            @Override
            public void undecodable(String topic) {
                throw new IllegalStateException("own failure");
            }
        };
        try (SyncService node = SyncService.builder(backend).metrics(broken).build()) {
            assertThat(node.map(TOPIC).replica().get("b")).isPresent();
        }
    }

    @Test
    void initialValueThatFailsHidesNoRemoval() {
        Topic<String> topic = TOPIC.withInitial(() -> {
            failIfAsked();
            return "initial";
        });
        backend.write(topic, List.of("", "a", "b"), "\"good\"");
        try (SyncService node = SyncService.builder(backend).build()) {
            MapReplica<String> replica = node.map(topic).replica();
            DistributedSync<String> state = node.sync(topic);

            fails.set(true);
            backend.remove(topic, List.of("", "a"));

            assertThat(replica.keys()).containsExactly("b");
            assertThatThrownBy(state::get).hasMessage("own failure");
            fails.set(false);
            assertThat(state.get()).isEqualTo("initial");
        }
    }

    @Test
    @DisplayName("F82: a view that could not apply a change is not current until it has loaded again")
    void viewThatMissedAChangeIsStale() {
        Topic<String> topic = TOPIC.withRetention(Retention.changes(256));
        ChangeListener[] view = new ChangeListener[1];
        SyncBackend tapped = new ForwardingSyncBackend(backend) {
            @Override
            public Subscription follow(String name, Version after, Scope scope, ChangeListener listener) {
                view[0] = listener;
                return super.follow(name, after, scope, listener);
            }
        };
        try (SyncService node = SyncService.builder(tapped).build()) {
            MapReplica<String> replica = node.map(topic).replica();

            var unused = catchThrowable(() -> view[0].onChanges(Collections.nCopies(1, null)));
            backend.miss(() -> backend.write(topic, List.of("a"), "\"good\""));
            assertThat(replica.status().state()).isEqualTo(FeedState.STALE);

            backend.miss(
                    () -> IntStream.range(0, 1_000).forEach(i -> backend.write(topic, List.of("a"), "\"" + i + "\"")));
            assertThat(replica.status().state()).isEqualTo(FeedState.CURRENT);
        }
    }

    private void failIfAsked() {
        if (fails.get()) {
            throw new IllegalStateException("own failure");
        }
    }

    @SuppressWarnings("unchecked") // The test has only strings.
    private SyncService.Builder failingOnBad(Runnable failure) {
        PayloadFormat<String> format = new PayloadFormat<>() {
            @Override
            public byte[] encode(String value) {
                return value.getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public String decode(byte[] bytes) {
                String text = new String(bytes, StandardCharsets.UTF_8);
                if (text.equals("bad")) {
                    failure.run();
                }
                return text;
            }

            @Override
            public boolean accepts(Object value) {
                return value instanceof String;
            }
        };
        return SyncService.builder(backend).codec(new Codec() {
            @Override
            public <T> PayloadFormat<T> format(Type type) {
                return (PayloadFormat<T>) format;
            }
        });
    }
}
