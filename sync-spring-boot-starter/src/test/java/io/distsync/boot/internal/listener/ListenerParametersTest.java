package io.distsync.boot.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.format.annotation.DateTimeFormat;

/** Tests converted keys and previous values. */
class ListenerParametersTest extends AbstractSyncListenerTest {

    private static final Topic<String> NOTES = Topic.of("notes", String.class);

    record Sku(int group, int number) {}

    static class SkuConverter implements Converter<String, Sku> {
        @Override
        public Sku convert(String key) {
            return new Sku(key.charAt(0) - '0', key.charAt(1) - '0');
        }
    }

    record Keys(Deliveries received) {
        @SyncListener(topic = "notes", prefix = "long/")
        void number(long key, @Nullable String note) {
            received.add(key);
        }

        @SyncListener(topic = "notes", prefix = "uuid/")
        void uuid(UUID key, Versioned<String> note) {
            received.add(key);
        }

        @SyncListener(topic = "notes", prefix = "enum/")
        void constant(DayOfWeek key, Optional<String> note) {
            received.add(key);
        }

        @SyncListener(topic = "notes", prefix = "date/")
        void date(@DateTimeFormat(pattern = "yyyyMMdd") LocalDate key, @Nullable String note) {
            received.add(key);
        }

        @SyncListener(topic = "notes", prefix = "sku/")
        void sku(Sku key, @Nullable String note) {
            received.add(key);
        }

        @SyncListener(topic = "notes", prefix = "text/")
        void text(String key, @Nullable String note) {
            received.add(key);
        }
    }

    @Test
    @DisplayName("F41: the key after the prefix is converted, and a String is the whole key")
    void keysAreConverted() {
        UUID id = UUID.randomUUID();
        Map<String, Object> keys = Map.of(
                "long/42",
                42L,
                "uuid/" + id,
                id,
                "enum/MONDAY",
                DayOfWeek.MONDAY,
                "date/20300102",
                LocalDate.of(2030, 1, 2),
                "sku/12",
                new Sku(1, 2),
                "text/a",
                "text/a");
        runner.withBean(Keys.class).withBean(SkuConverter.class).run(context -> {
            for (var key : keys.entrySet()) {
                service(context).map(NOTES).put(key.getKey(), "note");

                assertNext(context, key.getValue());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvcConversionService", "webFluxConversionService", "conversionService"})
    void conversionServiceOfTheApplicationApplies(String name) {
        DefaultConversionService conversion = new DefaultConversionService();
        conversion.addConverter(new SkuConverter());
        runner.withBean(Keys.class)
                .withBean(name, ConversionService.class, () -> conversion)
                .run(context -> {
                    service(context).map(NOTES).put("sku/12", "note");

                    assertNext(context, new Sku(1, 2));
                });
    }

    record Numbers(Deliveries received) implements SyncListenerErrorHandler {
        @SyncListener(topic = "notes", errorHandler = "numbers")
        void listen(Long key, @Nullable String note) {
            received.add(key);
        }

        @Override
        public ErrorHandling handle(String listenerId, Throwable error) {
            received.add(String.valueOf(error.getMessage()).replaceAll(";.*", ""));
            return ErrorHandling.LOG_AND_CONTINUE;
        }
    }

    @Test
    @DisplayName("F41: a key that cannot be converted fails its own call only")
    void unsuitableKeyFailsAlone() {
        runner.withBean("numbers", Numbers.class).run(context -> {
            service(context)
                    .map(NOTES)
                    .commit(commit -> commit.put("x", "a").put("", "b").put("7", "c"));

            assertNext(context, "key 'x' cannot be converted to Long", "key '' cannot be converted to Long", 7L);
        });
    }

    record Basket(List<String> items) {}

    record Before(Deliveries received) {
        @SyncListener(topic = "notes", prefix = "eu/")
        void entry(String key, @Nullable String note, @Previous @Nullable String previous) {
            received.add(previous + ">" + note);
        }

        @SyncListener(topic = "baskets")
        void change(MapChange<Basket> change, @Previous Optional<Basket> previous) {
            received.add(previous.map(Basket::items).toString());
            change.versioned().value().items().clear();
        }

        @SyncListener
        void state(AppState state, @Previous @Nullable AppState previous) {
            received.add((previous == null ? null : previous.counter()) + ">" + state.counter());
        }
    }

    @Test
    @DisplayName("F40: a method receives the previous value of an entry or a state")
    void previousValues() {
        runner.withBean(Before.class).run(context -> {
            service(context)
                    .map(NOTES)
                    .commit(commit -> commit.put("eu/a", "1")
                            .put("us/a", "9")
                            .put("eu/a", "2")
                            .delete("eu/a"));
            assertNext(context, "null>1", "1>2", "2>null");

            SyncMap<Basket> baskets = service(context).map(Topic.of("baskets", Basket.class));
            baskets.put("a", new Basket(new ArrayList<>(List.of("tea"))));
            baskets.put("a", new Basket(new ArrayList<>(List.of("rum"))));
            assertNext(context, "Optional.empty", "Optional[[tea]]");

            send(context, 1);
            send(context, 2);
            service(context).delete(AppState.class);
            assertNext(context, "null>1", "1>2", "2>0");
        });
    }

    record Latest(Deliveries received, CountDownLatch gate) {
        @SyncListener(delivery = Delivery.LATEST)
        void state(AppState state, @Previous Optional<AppState> previous) throws InterruptedException {
            received.add(previous.map(AppState::counter).orElse(0L) + ">" + state.counter());
            gate.await();
        }
    }

    @Test
    void latestStateHasTheLastReceivedOneAsPrevious() {
        CountDownLatch gate = new CountDownLatch(1);
        runner.withBean(Latest.class).withBean(CountDownLatch.class, () -> gate).run(context -> {
            send(context, 1);
            assertNext(context, "0>1");
            IntStream.rangeClosed(2, 5).forEach(counter -> send(context, counter));

            gate.countDown();

            assertNext(context, "1>5");
        });
    }

    static class Ambiguous {
        @SyncListener(topic = "counts")
        void listen(Long keyOrState, Versioned<Long> count) {}
    }

    static class OtherPrevious {
        @SyncListener(topic = "notes")
        void listen(String key, @Nullable String note, @Previous @Nullable Long previous) {}
    }

    static class PrimitivePrevious {
        @SyncListener(topic = "counts")
        void listen(Long count, @Previous long previous) {}
    }

    static class PreviousOfCommit {
        @SyncListener(topic = "notes")
        void listen(List<MapChange<String>> changes, @Previous @Nullable String previous) {}
    }

    static class OnlyPrevious {
        @SyncListener(topic = "notes")
        void listen(@Previous @Nullable String previous) {}
    }

    @Test
    void impossibleParametersFailTheStart() {
        String previous = "cannot receive the previous value";
        Map.of(
                        Keys.class, "nothing converts a key to Sku",
                        Ambiguous.class, "could listen to a state or to a map",
                        OtherPrevious.class, previous,
                        PrimitivePrevious.class, previous,
                        PreviousOfCommit.class, previous,
                        OnlyPrevious.class, previous)
                .forEach((bean, problem) -> runner.withBean(bean)
                        .run(context -> assertThat(context)
                                .getFailure()
                                .isInstanceOf(SyncConfigurationException.class)
                                .hasMessageContaining(problem)));
    }
}
