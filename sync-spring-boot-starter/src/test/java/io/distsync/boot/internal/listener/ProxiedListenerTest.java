package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.Delivery;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.RemoteBackend;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.util.ClassUtils;

/** Tests that a listener receives the same calls with and without a proxy. Each one sees contents, a reset and a change. */
class ProxiedListenerTest {

    private static final Topic<Integer> TOPIC = Topic.of("stock", Integer.class).withRetention(Retention.changes(256));

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend backend = new RemoteBackend(store);
    private final SyncService node = SyncService.builder(backend).build();
    private final SyncMap<Integer> map = node.map(TOPIC);
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    enum Wrapping {
        NONE,
        SPRING_JDK,
        SPRING_CGLIB,
        REFLECTION,
        DELEGATION;

        @SuppressWarnings("unchecked") // a proxy has the interfaces of its target
        <L> L around(L target, UnaryOperator<L> delegation) {
            ProxyFactory spring = new ProxyFactory(target);
            spring.addAdvice((MethodInterceptor) MethodInvocation::proceed);
            spring.setProxyTargetClass(this == SPRING_CGLIB);
            return switch (this) {
                case NONE -> target;
                case SPRING_JDK, SPRING_CGLIB -> (L) spring.getProxy();
                case REFLECTION ->
                    (L) Proxy.newProxyInstance(
                            target.getClass().getClassLoader(),
                            ClassUtils.getAllInterfaces(target),
                            (proxy, method, arguments) -> method.invoke(target, arguments));
                case DELEGATION -> delegation.apply(target);
            };
        }
    }

    @BeforeEach
    void fill() {
        backend.write(TOPIC, List.of("a", "b", "c"), "1");
    }

    @AfterEach
    void close() {
        node.close();
        backend.close();
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener of a map receives the entries and a reset as changes")
    void listenerOfAMap(Wrapping wrapping) {
        follow(wrapping.around(new Changes(), ForwardingListener::new));

        assertCalls("[a=1, b=1, c=1]", "[a=2, b=null]", "[a=3]");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener of a replica receives the entries and a reset as changes")
    void listenerOfAReplica(Wrapping wrapping) {
        map.replica().onChange(wrapping.<MapListener<Integer>>around(new Changes(), ForwardingListener::new));

        assertCalls("[a=1, b=1, c=1]", "[a=2, b=null]", "[a=3]");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener that overrides onSnapshot receives the entries only there")
    void listenerOfSnapshots(Wrapping wrapping) {
        follow(wrapping.around(new Snapshots(), ForwardingListener::new));

        assertCalls("3 entries", "reset, 2 entries", "[a=3]");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener whose onSnapshot calls the default method receives the entries once")
    void listenerThatCallsTheDefaultMethod(Wrapping wrapping) {
        follow(wrapping.around(new SnapshotsWithSuper(), ForwardingListener::new));

        assertCalls("3 entries", "2 entries", "1 changed");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener with previous values receives them")
    void listenerWithPreviousValues(Wrapping wrapping) {
        follow(wrapping.<MapListener.WithPrevious<Integer>>around(new Differences(), ForwardingWithPrevious::new));

        assertCalls("a null>1, b null>1, c null>1", "a 1>2, b 1>null", "a 2>3");
    }

    @Test
    @DisplayName("F60: a class with previous values that overrides onSnapshot is refused")
    void classWithPreviousValuesAndSnapshotsIsRefused() {
        MapListener<Integer> listener = new Differences() {
            @Override
            public void onSnapshot(List<MapEntry<Integer>> entries, Version head) {}
        };

        assertThatIllegalArgumentException().isThrownBy(() -> follow(listener));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("F60: a listener of a handle receives a reset as a change")
    void listenerOfAHandle(Wrapping wrapping) {
        map.sync("a")
                .onChange(
                        Delivery.EVERY,
                        wrapping.<SyncListenerCallbacks<Integer>>around(new States(), ForwardingCallbacks::new));

        assertCalls("1", "2", "3");
    }

    private void follow(MapListener<Integer> listener) {
        map.follow(Scope.entries(), Version.ABSENT, listener);
    }

    private void assertCalls(String forContents, String forReset, String forChange) {
        awaitCalls(forContents);
        backend.miss(() -> {
            IntStream.range(0, 600).forEach(i -> backend.write(TOPIC, List.of("a"), "2"));
            backend.remove(TOPIC, List.of("b"));
        });
        awaitCalls(forContents, forReset);
        backend.write(TOPIC, List.of("a"), "3");
        awaitCalls(forContents, forReset, forChange);
        assertThat(node.status().topics().get(0).listeners())
                .singleElement()
                .matches(listener -> listener.resets() == 1 && listener.failed() == 0);
    }

    private void awaitCalls(String... expected) {
        eventually().untilAsserted(() -> assertThat(String.join(", ", calls)).isEqualTo(String.join(", ", expected)));
    }

    class Changes implements MapListener<Integer> {
        @Override
        public void onChanges(List<MapChange<Integer>> changes) {
            calls.add(changes.stream()
                    .map(change -> change.key() + "=" + change.versioned().value())
                    .toList()
                    .toString());
        }
    }

    class Snapshots extends Changes {
        @Override
        public void onSnapshot(List<MapEntry<Integer>> entries, Version head) {
            calls.add(entries.size() + " entries");
        }

        @Override
        public void onReset(Version from, Version to) {
            calls.add("reset");
        }
    }

    class SnapshotsWithSuper implements MapListener<Integer> {
        @Override
        public void onSnapshot(List<MapEntry<Integer>> entries, Version head) throws Exception {
            MapListener.super.onSnapshot(entries, head);
            calls.add(entries.size() + " entries");
        }

        @Override
        public void onChanges(List<MapChange<Integer>> changes) {
            calls.add(changes.size() + " changed");
        }
    }

    class Differences implements MapListener.WithPrevious<Integer> {
        @Override
        public void onChange(MapChange<Integer> change, @Nullable Integer previous) {
            calls.add(change.key() + " " + previous + ">" + change.versioned().value());
        }
    }

    class States implements SyncListenerCallbacks<Integer> {
        @Override
        public void onChange(Versioned<Integer> state) {
            calls.add(state.value().toString());
        }
    }

    private record ForwardingListener(MapListener<Integer> target) implements MapListener<Integer> {
        @Override
        public void onSnapshot(List<MapEntry<Integer>> entries, Version head) throws Exception {
            target.onSnapshot(entries, head);
        }

        @Override
        public void onChanges(List<MapChange<Integer>> changes) throws Exception {
            target.onChanges(changes);
        }

        @Override
        public void onReset(Version from, Version to) throws Exception {
            target.onReset(from, to);
        }
    }

    private record ForwardingWithPrevious(MapListener.WithPrevious<Integer> target)
            implements MapListener.WithPrevious<Integer> {
        @Override
        public void onChange(MapChange<Integer> change, @Nullable Integer previous) throws Exception {
            target.onChange(change, previous);
        }

        @Override
        public void onReset(Version from, Version to) throws Exception {
            target.onReset(from, to);
        }
    }

    private record ForwardingCallbacks(SyncListenerCallbacks<Integer> target)
            implements SyncListenerCallbacks<Integer> {
        @Override
        public void onChange(Versioned<Integer> state) throws Exception {
            target.onChange(state);
        }

        @Override
        public void onReset(Version from, Version to, Versioned<Integer> current) throws Exception {
            target.onReset(from, to, current);
        }
    }
}
