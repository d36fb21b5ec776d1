package io.distsync.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.api.InheritedMethods;
import io.distsync.version.Version;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingSyncBackendTest {

    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(String.class, "topic"),
            Map.entry(int.class, 7),
            Map.entry(Version.class, Version.ABSENT),
            Map.entry(Selection.class, Selection.none()),
            Map.entry(Scope.class, Scope.log()),
            Map.entry(Commit.class, Commit.of("topic", new RequestId(1, 1), Version.ABSENT, List.of(), List.of())),
            Map.entry(Optional.class, Optional.of("result")),
            Map.entry(BackendInfo.class, BackendInfo.of("wrapped")));

    static Stream<Method> methods() {
        return Stream.of(SyncBackend.class.getMethods())
                .filter(method -> !List.of("readKeys", "acceptsParts").contains(method.getName()));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void forwardsTheArgumentsAndTheResult(Method method) throws ReflectiveOperationException {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(ForwardingSyncBackendTest::sample)
                .toArray();
        Object result = method.getReturnType() == void.class ? null : sample(method.getReturnType());
        List<Method> calls = new ArrayList<>();
        SyncBackend wrapped = proxy(SyncBackend.class, (self, called, received) -> {
            calls.add(called);
            assertThat(Objects.requireNonNullElse(received, new Object[0])).isEqualTo(arguments);
            return result;
        });

        assertThat(method.invoke(new ForwardingSyncBackend(wrapped) {}, arguments))
                .isSameAs(result);
        assertThat(calls).containsExactly(method);
    }

    @Test
    void readOfKeysPassesThroughTheReadOfASubclass() {
        try (SyncBackend store = LocalSyncBackend.create();
                SyncService plain = SyncService.using(store)) {
            plain.map(Topic.of("tenant.users", String.class)).put("ada", "admin");
            SyncBackend renaming = new ForwardingSyncBackend(store) {
                @Override
                public CompletionStage<Page> read(String topic, Selection selection) {
                    return super.read("tenant." + topic, selection);
                }
            };

            assertThat(renaming.readKeys("users", Selection.keys("ada"))
                            .toCompletableFuture()
                            .join()
                            .entries())
                    .hasSize(1);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // tests the check
    void rejectsNull() {
        assertThatNullPointerException()
                .isThrownBy(() -> new ForwardingSyncBackend(null) {})
                .withMessage("backend");
    }

    /** The Kafka backend cannot extend the base class, because it must exist before it builds its Redis backend. */
    @Test
    void kafkaBackendForgetsNoMethod() {
        assertThat(InheritedMethods.of(KafkaSyncBackend.class)).containsExactly("unwrap");
    }

    private static Object sample(Class<?> type) {
        Object sample = SAMPLES.get(type);
        return sample != null ? sample : proxy(type, (self, called, received) -> type.getName());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(SyncBackend.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
