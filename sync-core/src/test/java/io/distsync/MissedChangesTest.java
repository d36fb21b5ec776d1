package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
import io.distsync.version.Version;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Tests the warning about skipped changes for each form of listener. */
class MissedChangesTest {

    private static final Topic<Integer> TOPIC =
            Topic.of("missed", Integer.class).withRetention(Retention.changes(256));
    private static final int LAST = -1;

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend backend = new RemoteBackend(store);
    private final SyncService node =
            SyncService.builder(backend).listenerBuffer(256).build();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distsync.ListenerTask");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Gate gate = new Gate();
    private final List<Integer> received = new CopyOnWriteArrayList<>();

    enum Form {
        STATE_LAMBDA,
        STATE_CALLBACKS,
        ENTRY_LAMBDA,
        MAP_LAMBDA,
        WITH_PREVIOUS,
        WITH_SNAPSHOTS,
        KEYS,
        LOG,
        RESUMED,
        MAP_METHOD,
        STATE_METHOD,
        LATER_ONLY_METHOD,
        LATEST_LAMBDA,
        LATEST_METHOD
    }

    @BeforeEach
    void recordLog() {
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        gate.open();
        node.close();
        backend.close();
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F57: the node reports a listener that falls behind its buffer, unless it asks for the latest state")
    void overflowIsReported(Form form) {
        listen(form);

        writeMany(List.of("", "key"));

        assertReported(form);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F57: the node reports a listener whose changes the log has lost, unless it asks for the latest state")
    void trimmedLogIsReported(Form form) {
        listen(form);

        backend.miss(() -> writeMany(List.of("", "key")));

        assertReported(form);
    }

    @Test
    void listenerOfAnUnchangedStateIsNotReported() {
        listen(Form.STATE_LAMBDA);

        backend.miss(() -> writeMany(List.of("key")));

        assertThat(warningsAfterCatchingUp()).isEmpty();
    }

    private void listen(Form form) {
        SyncMap<Integer> map = node.map(TOPIC);
        Version start = map.put("other", 0).version();
        MapListener<Integer> lambda = changes -> changes.forEach(change -> receive(change.versioned()));
        switch (form) {
            case STATE_LAMBDA -> node.sync(TOPIC).onChange(this::receive);
            case STATE_CALLBACKS -> node.sync(TOPIC).onChange(Delivery.EVERY, new Recorder<>(this::receive));
            case ENTRY_LAMBDA -> map.sync("key").onChange(this::receive);
            case MAP_LAMBDA -> map.onChange(lambda);
            case WITH_PREVIOUS -> map.onChange(MapListener.withPrevious((change, old) -> receive(change.versioned())));
            case WITH_SNAPSHOTS -> map.follow(Scope.entries(), Version.ABSENT, new WithSnapshots(lambda));
            case KEYS -> map.follow(Scope.keys(Set.of("key")), Version.ABSENT, lambda);
            case LOG -> map.follow(Scope.log(), start, lambda);
            case RESUMED -> map.follow(Scope.entries(), start, lambda);
            case MAP_METHOD -> map.onChange(method(Calls.CHANGE, false));
            case STATE_METHOD -> map.onChange(method(Calls.STATE, false));
            case LATER_ONLY_METHOD -> map.onChange(method(Calls.CHANGE, true));
            case LATEST_LAMBDA -> node.sync(TOPIC).onChange(Delivery.LATEST, this::receive);
            case LATEST_METHOD -> map.onChange(method(Calls.LATEST_STATE, false));
        }
        backend.write(TOPIC, List.of("", "key"), "1");
        gate.awaitArrival();
    }

    private void receive(Versioned<Integer> state) {
        if (state.value() == 1) {
            gate.pass();
        }
        received.add(state.value());
    }

    private void writeMany(List<String> keys) {
        IntStream.range(0, 300).forEach(i -> backend.write(TOPIC, keys, "2"));
    }

    private void assertReported(Form form) {
        assertThat(warningsAfterCatchingUp()).hasSize(form == Form.LATEST_LAMBDA || form == Form.LATEST_METHOD ? 0 : 1);
    }

    private List<String> warningsAfterCatchingUp() {
        gate.open();
        eventually().until(() -> ListenerActivity.on(backend).stream().noneMatch(ListenerActivity.Listener::isBusy));
        backend.write(TOPIC, List.of("", "key"), String.valueOf(LAST));
        eventually().until(() -> received.contains(LAST));
        return lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith("Topic 'missed'") && line.contains("has missed the changes"))
                .toList();
    }

    private Method method(Calls calls, boolean laterOnly) {
        return new Method("method", new Demand(calls, "", true, laterOnly), null, this::receive);
    }

    private record Method(
            String name, Demand demand, @Nullable Duty duty, Consumer<Versioned<Integer>> body)
            implements MethodListener<Integer> {
        @Override
        public void onChange(MapChange<Integer> change, @Nullable Integer previous) {
            body.accept(change.versioned());
        }
    }

    private record WithSnapshots(MapListener<Integer> lambda) implements MapListener<Integer> {
        @Override
        public void onSnapshot(List<MapEntry<Integer>> entries, Version head) {}

        @Override
        public void onChanges(List<MapChange<Integer>> changes) throws Exception {
            lambda.onChanges(changes);
        }
    }
}
