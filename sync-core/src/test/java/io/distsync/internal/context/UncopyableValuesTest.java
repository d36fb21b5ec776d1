package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.docs.ExampleCluster;
import io.distsync.version.Version;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Tests the values that only local mode can hold without a loss. */
class UncopyableValuesTest {

    private static final Topic<State> TOPIC = Topic.of("state", State.class);

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(SharedFormats.class);
    private final SyncService service = SyncService.local();

    static class State {
        public int counter;
        public transient int scratch;
        public @Nullable Object untyped;
        public @Nullable State next;
        public Set<String> names = new HashSet<>();
        public Set<String> moreNames = new HashSet<>();
        public SortedSet<String> sorted = new TreeSet<>();
    }

    static final class Special extends State {
        public int extra = 1;
    }

    sealed interface Step {}

    record Running(String by) implements Step {}

    record Plan(List<Step> steps) {}

    @BeforeEach
    void listen() {
        logged.start();
        log.addAppender(logged);
    }

    @AfterEach
    void close() {
        log.detachAppender(logged);
        service.close();
    }

    static Stream<Consumer<State>> losses() {
        return Stream.of(
                state -> state.scratch = 1,
                state -> state.untyped = 1L,
                state -> state.untyped = new ReentrantLock(),
                state -> state.next = state,
                state -> state.next = new State() {},
                state -> state.names = new TreeSet<>(),
                state -> state.moreNames = state.names);
    }

    @ParameterizedTest
    @MethodSource("losses")
    void valueStaysSharedAndIsReportedOnce(Consumer<State> loss) {
        State original = new State();
        loss.accept(original);
        service.send(TOPIC, original);

        for (int i = 0; i < 3; i++) {
            service.optimisticUpdate(TOPIC, state -> {
                state.counter++;
                return state;
            });
        }

        Versioned<State> stored = service.fetchLatest(TOPIC).orElseThrow();
        assertThat(stored.value()).isSameAs(original);
        assertThat(original.counter).isEqualTo(3);
        assertThat(stored.version().revision()).isEqualTo(4);
        assertThat(reports()).singleElement().asString().contains("'state'");
    }

    static Stream<Arguments> conversions() {
        return Stream.of(
                conversion(state -> state.names = new TreeSet<>(), "'names' is sorted"),
                conversion(
                        state -> state.sorted = new TreeSet<>(Comparator.reverseOrder()), "'sorted' has a comparator"),
                conversion(state -> state.moreNames = state.names, "'moreNames' refers to"),
                conversion(state -> state.untyped = new LinkedHashMap<String, String>() {}, "'untyped' is a subclass"));
    }

    private static Arguments conversion(Consumer<State> loss, String text) {
        return Arguments.of(loss, text);
    }

    @ParameterizedTest
    @MethodSource("conversions")
    void storeThatSerializesReportsALostBehaviourOnce(Consumer<State> loss, String text) {
        try (ExampleCluster cluster = new ExampleCluster()) {
            SyncService node = cluster.node();
            State state = new State();
            node.send(TOPIC, state);
            assertThat(logged.list).isEmpty();

            loss.accept(state);
            node.send(TOPIC, state);
            node.send(TOPIC, state);

            assertThat(logged.list).singleElement().asString().contains("behaves differently", text);
        }
    }

    @Test
    void laterValueThatNoOtherModeCouldStoreIsReported() {
        State state = new State();
        state.scratch = 1;
        service.send(TOPIC, state);

        service.optimisticUpdate(TOPIC, same -> {
            same.next = new Special();
            return same;
        });

        assertThat(logged.list).last().asString().contains("works in local mode only", "@JsonTypeInfo");
    }

    @Test
    void unchangedSharedValueIsNotWritten() {
        State cycle = new State();
        cycle.next = cycle;
        Version sent = service.send(TOPIC, cycle).version();

        assertThat(service.optimisticUpdate(TOPIC, same -> same).version()).isEqualTo(sent);
    }

    @Test
    void immutableValueIsNeitherCopiedNorReported() {
        Topic<Plan> topic = Topic.of("plan", Plan.class);
        Plan plan = new Plan(List.of(new Running("me")));

        service.send(topic, plan);

        assertThat(service.fetchLatest(topic).orElseThrow().value()).isSameAs(plan);
        assertThat(reports()).isEmpty();
    }

    @Test
    void copiedValueHasNoSizeLimit() {
        State large = new State();
        large.names.add("x".repeat(3 << 20));

        service.send(TOPIC, large);
        large.names.clear();

        assertThat(service.fetchLatest(TOPIC).orElseThrow().value().names).hasSize(1);
        assertThat(reports()).isEmpty();
    }

    private Stream<String> reports() {
        return logged.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("cannot be copied"));
    }
}
