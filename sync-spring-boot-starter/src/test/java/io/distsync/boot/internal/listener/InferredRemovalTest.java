package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.MapChange;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each form of listener method can tell an inferred removal from a real one. */
class InferredRemovalTest extends AbstractSyncListenerTest {

    private static final Topic<String> NOTES = Topic.of("notes", String.class);

    record MapForms(Deliveries received) {
        @SyncListener(topic = "notes")
        void plain(String key, @Nullable String note, Change.Cause cause, Versioned<String> entry) {
            received.add(describe(entry));
        }

        @SyncListener(topic = "notes")
        void optional(String key, Optional<String> note, Versioned<?> entry, Version version) {
            received.add(describe(entry));
        }

        @SyncListener(topic = "notes")
        void versioned(String key, Versioned<String> entry) {
            received.add(describe(entry));
        }

        @SyncListener(topic = "notes")
        void change(MapChange<String> change) {
            received.add(change.removalInferred() ? "inferred" : describe(change.versioned()));
        }

        @SyncListener(topic = "notes")
        void commit(List<MapChange<String>> changes) {
            changes.forEach(this::change);
        }
    }

    record StateForms(Deliveries received) {
        @SyncListener
        void plain(AppState state, Versioned<AppState> versioned) {
            received.add(describe(versioned));
        }

        @SyncListener(delivery = Delivery.LATEST)
        void latest(AppState state, Version version, Versioned<AppState> versioned) {
            received.add(describe(versioned));
        }

        @SyncListener
        void versioned(Versioned<AppState> state) {
            received.add(describe(state));
        }
    }

    private static String describe(Versioned<?> state) {
        return state.removalInferred() ? "inferred" : state.present() ? "written" : "removed";
    }

    @ParameterizedTest
    @ValueSource(strings = {"removed", "inferred"})
    @DisplayName("F35: each method of a map can ask whether a removal was inferred")
    void mapMethods(String removal) {
        check(
                MapForms.class,
                5,
                removal,
                node -> node.map(NOTES).put("key", "note"),
                node -> node.map(NOTES).remove("key"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"removed", "inferred"})
    @DisplayName("F35: each method of a state can ask whether a removal was inferred")
    void stateMethods(String removal) {
        check(
                StateForms.class,
                3,
                removal,
                node -> node.send(AppState.class, new AppState(1, "")),
                node -> node.delete(AppState.class));
    }

    private void check(
            Class<?> forms, int count, String removal, Consumer<SyncService> write, Consumer<SyncService> remove) {
        GapBackend backend = new GapBackend();
        runner.withBean(SyncBackend.class, () -> backend).withBean(forms).run(context -> {
            try (SyncService other = SyncService.builder(backend).build()) {
                write.accept(other);
                for (int i = 0; i < count; i++) {
                    assertThat(received(context).next()).isEqualTo("written");
                }

                if (removal.equals("inferred")) {
                    backend.hide(() -> remove.accept(other));
                } else {
                    remove.accept(other);
                }

                eventually()
                        .untilAsserted(() -> assertThat(received(context).all())
                                .hasSize(count)
                                .containsOnly(removal));
            }
        });
    }
}
