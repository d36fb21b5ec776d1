package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.HoldingBackend;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests listener methods that ask for later changes only. */
@ExtendWith(OutputCaptureExtension.class)
class LaterOnlyListenerTest extends AbstractSyncListenerTest {

    private static final Topic<String> NOTES = Topic.of("notes", String.class);

    private final GapBackend store = new GapBackend();
    private final SyncService other = SyncService.using(store);
    private final SyncMap<String> notes = other.map(NOTES);
    private final ApplicationContextRunner node = runner.withBean(SyncBackend.class, () -> store);

    @AfterEach
    void close() {
        other.close();
    }

    record OnMap(Deliveries received) {
        @SyncListener(topic = "notes", laterOnly = true)
        void listen(String key, @Nullable String note, @Previous @Nullable String previous) {
            received.add(key + " " + previous + ">" + note);
        }
    }

    record OnState(Deliveries received) {
        @SyncListener(topic = "notes", laterOnly = true)
        void listen(String note) {
            received.add(note);
        }
    }

    record OnLatestState(Deliveries received) {
        @SyncListener(topic = "notes", laterOnly = true, delivery = Delivery.LATEST)
        void listen(String note) {
            received.add(note);
        }
    }

    @Test
    @DisplayName("F42: the entries at the start are skipped, but provide previous values")
    void entriesAtTheStartAreSkipped() {
        notes.put("old", "1");
        node.withBean(OnMap.class).run(context -> {
            notes.put("new", "2");
            notes.remove("old");

            assertNext(context, "new null>2", "old 1>null");
            assertThat(context.getBean(ListenerLifecycle.class).awaitedLoads()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {OnState.class, OnLatestState.class})
    @DisplayName("F42: the state at the start is skipped, also after a reset")
    void stateAtTheStartIsSkipped(Class<?> listener) {
        other.send(NOTES, "old");
        node.withBean(listener).run(context -> {
            store.hide(() -> notes.put("entry", "of the map"));
            eventually()
                    .until(() -> service(context)
                                    .status()
                                    .topics()
                                    .get(0)
                                    .listeners()
                                    .get(0)
                                    .resets()
                            == 1);

            other.send(NOTES, "new");
            assertNext(context, "new");
        });
    }

    @Test
    @DisplayName("F42: a reset delivers what has changed in the gap, repeats nothing, and is reported")
    void resetDeliversOnlyTheGap(CapturedOutput output) {
        notes.put("old", "1");
        notes.put("gone", "2");
        node.withBean(OnMap.class).run(context -> {
            notes.put("seen", "3");
            store.hide(() -> notes.commit(commit -> commit.put("hidden", "4").delete("gone")));
            notes.put("last", "5");

            assertNext(context, "seen null>3", "hidden null>4", "gone 2>null", "last null>5");
            assertThat(output).contains("It receives those whose entries are still stored");
        });
    }

    @Test
    @DisplayName("F42: an entry that a rewind brings back is no new notice")
    void rewindRepeatsNothing() {
        node.withBean(OnMap.class).run(context -> {
            notes.put("key", "1");
            Runnable rewind = store.rewindToNow();
            notes.put("key", "2");
            notes.put("lost", "3");

            rewind.run();
            notes.put("last", "4");

            assertNext(context, "key null>1", "key 1>2", "lost null>3", "lost 3>null", "last null>4");
        });
    }

    @Test
    @DisplayName("F42: a start without the store reports the changes that it skips")
    void lateStartIsReported(CapturedOutput output) {
        HoldingBackend held = new HoldingBackend();
        held.hold();
        held.markUnreachable(Instant.EPOCH);
        runner.withBean(SyncBackend.class, () -> held).withBean(OnMap.class).run(context -> {
            held.markUnreachable(null);
            service(context).map(NOTES).put("undated", "1");

            held.release();
            service(context).map(NOTES).put("new", "2");

            assertNext(context, "new null>2");
            assertThat(output).contains("It asks for later changes only, and receives none of these");
        });
    }
}
