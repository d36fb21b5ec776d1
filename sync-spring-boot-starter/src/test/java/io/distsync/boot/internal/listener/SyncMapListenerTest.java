package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;

/** Tests listener methods for maps, and the reports about methods that are never called. */
@ExtendWith(OutputCaptureExtension.class)
class SyncMapListenerTest extends AbstractSyncListenerTest {

    @SyncTopic("carts")
    record Cart(int items) {
        Cart() {
            this(0);
        }
    }

    private static SyncMap<Cart> carts(AssertableApplicationContext context) {
        return service(context).map(Topic.of(Cart.class));
    }

    private static void assertReceived(AssertableApplicationContext context, String... expected)
            throws InterruptedException {
        for (String each : expected) {
            assertThat(received(context).next()).isEqualTo(each);
        }
    }

    record Entries(Deliveries received) {
        @SyncListener(id = "entries", prefix = "${prefix:}", autoStartup = "false")
        void listen(String key, @Nullable Cart cart, Change.Cause cause) {
            if (key.equals("bad")) {
                throw new IllegalStateException("expected");
            }
            received.add(cause + " " + key + " " + (cart == null ? null : cart.items()));
        }
    }

    @Test
    void existingEntriesComeFirstAndRemovalsHaveNoValue() {
        runner.withBean(Entries.class).withPropertyValues("prefix=eu/").run(context -> {
            SyncMap<Cart> carts = carts(context);
            carts.put("us/a", new Cart(9));
            carts.put("eu/a", new Cart(1));
            registry(context).start("entries");
            carts.remove("us/a");
            carts.remove("eu/a");
            carts.put("eu/b", new Cart(2), LeaseOptions.ttl(Duration.ofMillis(100)));

            assertReceived(context, "WRITE eu/a 1", "DELETE eu/a null", "WRITE eu/b 2", "EXPIRED eu/b null");
        });
    }

    @Test
    void failureOfOneEntryLosesNoOther() {
        runner.withBean(Entries.class).run(context -> {
            carts(context).commit(commit -> commit.put("bad", new Cart(1)).put("good", new Cart(2)));
            registry(context).start("entries");
            carts(context).commit(commit -> commit.delete("bad").delete("good"));

            assertReceived(context, "WRITE good 2", "DELETE good null");
            eventually()
                    .untilAsserted(() -> assertThat(service(context).status().topics())
                            .flatMap(topic -> topic.listeners())
                            .extracting(it -> it.name() + " " + it.delivered() + " " + it.failed())
                            .containsExactly("entries 2 2"));
        });
    }

    record Forms(Deliveries received) {
        @SyncListener
        void plain(String key, @Nullable Cart cart) {
            received.add("plain " + key + (cart != null));
        }

        @SyncListener
        void optional(String key, Optional<Cart> cart) {
            received.add("optional " + key + cart.isPresent());
        }

        @SyncListener
        void versioned(String key, Versioned<Cart> cart, Version version) {
            received.add("versioned " + version.revision() + cart.present());
        }

        @SyncListener
        void change(MapChange<Cart> change) {
            received.add("change " + change.cause());
        }

        @SyncListener
        void commit(List<MapChange<Cart>> changes) {
            received.add("commit " + changes.size());
        }

        @SyncListener(topic = "text")
        void state(String text, Version version) {
            received.add(text);
        }
    }

    @Test
    void eachSignatureReceivesWritesAndDeletes(CapturedOutput output) {
        runner.withBean(Forms.class).run(context -> {
            carts(context).commit(commit -> commit.put("a", new Cart(1)).delete("a"));
            service(context).send(Topic.of("text", String.class), "state");

            eventually()
                    .untilAsserted(() -> assertThat(received(context).all())
                            .containsExactlyInAnyOrder(
                                    "plain atrue",
                                    "plain afalse",
                                    "optional atrue",
                                    "optional afalse",
                                    "versioned 1true",
                                    "versioned 2false",
                                    "change WRITE",
                                    "change DELETE",
                                    "commit 2",
                                    "state"));
        });
        assertThat(output).doesNotContain("never called");
    }

    record Slow(Deliveries received, CountDownLatch gate) {
        @SyncListener
        void listen(String key, @Nullable Cart cart) throws InterruptedException {
            received.add(key + " " + (cart == null ? null : cart.items()));
            gate.await();
        }
    }

    @Test
    void resetDeliversFinalValuesAndRemovals() {
        CountDownLatch gate = new CountDownLatch(1);
        runner.withBean(Slow.class)
                .withBean(CountDownLatch.class, () -> gate)
                .withPropertyValues("sync.listener.buffer=256")
                .run(context -> {
                    SyncMap<Cart> carts = carts(context);
                    carts.put("gone", new Cart(1));
                    assertReceived(context, "gone 1");
                    carts.remove("gone");
                    for (int i = 1; i <= 1_000; i++) {
                        carts.put("busy", new Cart(i));
                    }

                    gate.countDown();

                    assertReceived(context, "busy 1000", "gone null");
                });
    }

    @Test
    void slowListenerIsNotResetWithoutAnExplicitBuffer() {
        CountDownLatch gate = new CountDownLatch(1);
        runner.withBean(Slow.class).withBean(CountDownLatch.class, () -> gate).run(context -> {
            SyncMap<Cart> carts = carts(context);
            carts.put("busy", new Cart(0));
            assertReceived(context, "busy 0");
            for (int i = 1; i <= 3_000; i++) {
                carts.put("busy", new Cart(i));
            }

            gate.countDown();

            for (int i = 1; i <= 3_000; i++) {
                assertReceived(context, "busy " + i);
            }
        });
    }

    record Stopping(Deliveries received) {
        @SyncListener(id = "stopping", errorHandling = ErrorHandling.STOP_LISTENER)
        void listen(MapChange<Cart> change) {
            received.add(change.key());
            throw new IllegalStateException("expected");
        }
    }

    @Test
    void stoppedListenerSkipsTheRestOfACommit() {
        runner.withBean(Stopping.class).run(context -> {
            carts(context).commit(commit -> commit.put("a", new Cart(1)).put("b", new Cart(2)));

            eventually().until(() -> !registry(context).isRunning("stopping"));
            assertThat(received(context).all()).containsExactly("a");
        });
    }

    static class Keyless {
        @SyncListener(prefix = "${prefix:}")
        void listen(Cart cart) {}
    }

    record MapUser(SyncMap<Cart> carts) {}

    @Test
    void stateListenerOfAnInjectedMapIsReportedAtStartup(CapturedOutput output) {
        runner.withBean(Keyless.class)
                .withBean(MapUser.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll())
                .containsOnlyOnce("Keyless.listen(Cart) is never called for the entries of map 'carts'");
    }

    @Test
    void stateListenerOfAnotherMapIsReportedAtItsFirstEntry(CapturedOutput output) {
        runner.withBean("keyless", Keyless.class).run(context -> {
            assertThat(output).doesNotContain("never called");
            carts(context).put("a", new Cart(1));
            carts(context).put("b", new Cart(1));
        });

        assertThat(output.getAll()).containsOnlyOnce("listener keyless.listen is never called");
    }

    @Test
    void stateListenerOfATopicWithStateAndEntriesIsNotReported(CapturedOutput output) {
        runner.withBean(Keyless.class).run(context -> {
            service(context).send(Cart.class, new Cart(1));
            carts(context).put("a", new Cart(1));
        });

        assertThat(output).doesNotContain("never called");
    }

    static class Unreachable {
        @Bean
        @Lazy
        Object lazy(Deliveries received) {
            return new Stopping(received);
        }

        @Bean
        @Scope("prototype")
        Object prototype() {
            return new Keyless();
        }

        @Bean
        @Scope("request")
        Entries scoped(Deliveries received) {
            return new Entries(received);
        }

        @Bean
        @Lazy
        Forms reachable(Deliveries received) {
            return new Forms(received);
        }

        @SyncListener(topic = "untyped")
        void untyped(MapChange<?> change) {}

        @SyncListener(prefix = "eu/*")
        void wildcard(MapChange<Cart> change) {}
    }

    @Test
    void unreachableMethodsAreReportedOnce(CapturedOutput output) {
        runner.withUserConfiguration(Unreachable.class).run(context -> {
            assertThat(output)
                    .contains(
                            "scope 'request' is not active", "entries of map 'untyped'", "literally start with 'eu/*'");
            List.of("lazy", "prototype", "prototype", "reachable").forEach(context::getBean);
        });

        assertThat(output.getAll())
                .containsOnlyOnce("bean 'lazy' was unknown")
                .containsOnlyOnce("bean 'prototype' was unknown")
                .doesNotContain("bean 'reachable'");
    }

    static class Primitive {
        @SyncListener(topic = "counts")
        void listen(String key, long count) {}
    }

    static class OtherVersioned {
        @SyncListener
        void listen(String key, @Nullable Cart cart, Versioned<String> entry) {}
    }

    @Test
    void impossibleListenersFailTheStart() {
        Map.of(
                        "has a prefix, but no key",
                        runner.withBean(Keyless.class).withPropertyValues("prefix=eu/"),
                        "1025 characters",
                        runner.withBean(Entries.class).withPropertyValues("prefix=" + "x".repeat(1_025)),
                        "logs keys only",
                        runner.withBean(Entries.class)
                                .withBean(
                                        Topic.class, () -> Topic.of(Cart.class).withKeysOnlyLog()),
                        "neither the state nor its version",
                        runner.withBean(OtherVersioned.class),
                        "primitive value",
                        runner.withBean(Primitive.class))
                .forEach((problem, application) -> application.run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining(problem)));
    }
}
