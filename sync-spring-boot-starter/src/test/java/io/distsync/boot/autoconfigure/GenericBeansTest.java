package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.wait.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.ParameterizedTypeReference;

/** The type variables of a base class are resolved against the bean's class. */
class GenericBeansTest {

    private static final Price TEA = new Price("tea", 5);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncBackend connection = new SimulatedConnection(store, Duration.ZERO);
    private final SyncService otherNode = SyncService.builder(connection).build();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ZERO));

    record Price(String item, int cents) {}

    record Envelope<T>(T content) {}

    abstract static class Receiver {
        final Queue<Object> received = new ConcurrentLinkedQueue<>();
    }

    static class Follower<T> extends Receiver {
        @SyncListener(topic = "prices")
        void changed(Envelope<T> envelope) {
            received.add(envelope);
        }
    }

    static class WholeFollower<T> extends Receiver {
        @SyncListener(topic = "prices")
        void changed(T value) {
            received.add(value);
        }
    }

    interface Entity<E extends Entity<E>> {}

    static class EntityFollower<E extends Entity<E>> extends Receiver {
        @SyncListener(topic = "prices")
        void changed(List<E> entities) {
            received.add(entities);
        }
    }

    static class PriceFollower extends Follower<Price> {}

    static class ListFollower extends Follower<List<Price>> {}

    static class WholeListFollower extends WholeFollower<List<Price>> {}

    static class TextsFollower extends WholeFollower<List<String>> {}

    static class Holder<T> {
        @Autowired
        @Nullable
        SyncMap<List<T>> lists;
    }

    static class PriceHolder extends Holder<Price> {}

    @AfterEach
    void close() {
        otherNode.close();
        connection.close();
        store.close();
    }

    @Test
    void listenerReceivesTheTypeOfTheSubclass() {
        assertReceives(PriceFollower.class, new ParameterizedTypeReference<Envelope<Price>>() {}, new Envelope<>(TEA));
    }

    @Test
    void variableCanStandForAGenericType() {
        assertReceives(
                ListFollower.class,
                new ParameterizedTypeReference<Envelope<List<Price>>>() {},
                new Envelope<>(List.of(TEA)));
    }

    @Test
    void openVariableCanHaveARecursiveBound() {
        application
                .withBean(EntityFollower.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void wholeStateCanBeAVariable() {
        assertReceives(WholeListFollower.class, new ParameterizedTypeReference<List<Price>>() {}, List.of(TEA));
    }

    @Test
    void variableStillMatchesATopicBeanOfItsRawClass() {
        otherNode.send(Topic.of("prices", List.class), List.of("tea"));

        application
                .withBean(Topic.class, () -> Topic.of("prices", List.class))
                .withBean(TextsFollower.class)
                .run(context -> Waits.eventually()
                        .untilAsserted(() -> assertThat(context.getBean(Receiver.class).received)
                                .containsExactly(List.of("tea"))));
    }

    @Test
    void injectedMapHasTheTypeOfTheSubclass() {
        Topic<List<Price>> topic = topic(new ParameterizedTypeReference<>() {});
        otherNode.map(topic).put("drinks", List.of(TEA));

        application
                .withBean(Topic.class, () -> topic)
                .withBean(PriceHolder.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(PriceHolder.class).lists)
                            .satisfies(lists -> assertThat(lists.asMap()).containsEntry("drinks", List.of(TEA)));
                });
    }

    private <T> void assertReceives(Class<? extends Receiver> bean, ParameterizedTypeReference<T> type, T value) {
        Topic<T> topic = topic(type);
        otherNode.send(topic, value);

        application.withBean(bean).run(context -> {
            Waits.eventually()
                    .untilAsserted(
                            () -> assertThat(context.getBean(bean).received).isNotEmpty());
            assertThat(context.getBean(bean).received).containsExactly(value);
            assertThat(context.getBean(SyncService.class).sync(topic).get()).isEqualTo(value);
        });
    }

    private static <T> Topic<T> topic(ParameterizedTypeReference<T> type) {
        return Topic.ofGeneric("prices", type.getType());
    }
}
