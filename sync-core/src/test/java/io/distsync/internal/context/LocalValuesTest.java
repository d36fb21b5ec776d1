package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Local mode accepts the values that the other modes accept, in any size. */
class LocalValuesTest {

    private static final Topic<State> TOPIC = Topic.of("state", State.class);

    @AutoClose
    private final SyncService service = SyncService.local();

    static class State {
        public transient int scratch;
        public @Nullable Object untyped;
        public @Nullable State next;
        public Set<String> names = new HashSet<>();
    }

    static final class Special extends State {
        public int extra = 1;
    }

    sealed interface Step {}

    record Running(String by) implements Step {}

    record Plan(List<Step> steps) {}

    static Stream<Consumer<State>> losses() {
        return Stream.of(
                state -> state.untyped = new ReentrantLock(),
                state -> state.next = state,
                state -> state.next = new Special());
    }

    @ParameterizedTest
    @MethodSource("losses")
    void laterValueThatNoStoreCouldHoldIsRefused(Consumer<State> loss) {
        service.send(TOPIC, new State());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> service.optimisticUpdate(TOPIC, state -> {
                    loss.accept(state);
                    return state;
                }));
    }

    @Test
    void laterImmutableValueIsRefusedToo() {
        Topic<Plan> topic = Topic.of("plan", Plan.class);
        service.send(topic, new Plan(List.of()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> service.send(topic, new Plan(List.of(new Running("me")))))
                .withMessageContaining("@JsonTypeInfo");
    }

    @Test
    void changeOfAFieldThatIsNotStoredWritesNothing() {
        Version sent = service.send(TOPIC, new State()).version();

        assertThat(service.optimisticUpdate(TOPIC, state -> {
                            state.scratch++;
                            return state;
                        })
                        .version())
                .isEqualTo(sent);
    }

    @Test
    void plainRecordIsNotCopied() {
        Topic<Running> topic = Topic.of("running", Running.class);
        for (Running value : List.of(new Running("first"), new Running("later"))) {
            service.send(topic, value);
            assertThat(service.fetchLatest(topic).orElseThrow().value()).isSameAs(value);
        }
    }

    @Test
    void copiedValueHasNoSizeLimit() {
        State large = new State();
        large.names.add("x".repeat(3 << 20));

        service.send(TOPIC, large);
        large.names.clear();

        assertThat(service.fetchLatest(TOPIC).orElseThrow().value().names).hasSize(1);
    }
}
