package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.Room;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Component;

/** Tests topic resolution and the values that {@link SyncListener} methods receive. */
class SyncListenerTest extends AbstractSyncListenerTest {

    @Test
    void methodReceivesEveryChangeInOrder() {
        runner.withUserConfiguration(StateListener.class).run(context -> {
            for (int i = 1; i <= 100; i++) {
                send(context, i);
            }
            for (int i = 1; i <= 100; i++) {
                assertThat(received(context).next()).isEqualTo(new AppState(i, ""));
            }
        });
    }

    @Test
    void currentStateIsDeliveredFirst() {
        runner.withUserConfiguration(StateListener.class, SendsBeforeStart.class)
                .run(context -> assertThat(received(context).next()).isEqualTo(new AppState(42, "before")));
    }

    @Test
    void deleteIsDeliveredAsInitialValue() {
        runner.withUserConfiguration(StateListener.class).run(context -> {
            send(context, 1);
            assertThat(received(context).next()).isEqualTo(new AppState(1, ""));
            service(context).delete(AppState.class);
            assertThat(received(context).next()).isEqualTo(new AppState(0, ""));
        });
    }

    @Test
    void versionedParameterIdentifiesDelete() {
        runner.withUserConfiguration(VersionedListener.class).run(context -> {
            Versioned<AppState> sent = send(context, 1);
            assertThat(received(context).next()).isEqualTo(sent);
            service(context).delete(AppState.class);
            assertThat(received(context).next())
                    .isInstanceOfSatisfying(
                            Versioned.class, it -> assertThat(it.present()).isFalse());
        });
    }

    @Test
    void secondParameterIsTheVersion() {
        runner.withUserConfiguration(StateAndVersionListener.class).run(context -> {
            Versioned<AppState> sent = send(context, 1);
            assertThat(received(context).next()).isEqualTo(sent.value() + " at " + sent.version());
        });
    }

    @Test
    void deleteWithoutInitialValueReachesOnlyNullableParameters() {
        runner.withUserConfiguration(RoomListener.class, NullableRoomListener.class)
                .run(context -> {
                    Topic<Room> topic = Topic.of("room:42", Room.class);
                    service(context).send(topic, new Room("a"));
                    service(context).delete(topic);
                    service(context).send(topic, new Room("b"));
                    eventually().until(() -> received(context).size() == 5);
                    assertThat(received(context).all())
                            .containsExactlyInAnyOrder("room a", "room b", "nullable a", "nullable null", "nullable b");
                });
    }

    @Test
    void topicMayBeAPlaceholderOrAnExpression() {
        runner.withUserConfiguration(ConfiguredRoomListener.class)
                .withPropertyValues("room=kitchen")
                .run(context -> {
                    service(context).send(Topic.of("room:kitchen", Room.class), new Room("k"));
                    assertThat(received(context).next()).isEqualTo("placeholder k");
                    service(context).send(Topic.of("room:12", Room.class), new Room("e"));
                    assertThat(received(context).next()).isEqualTo("expression e");
                });
    }

    @Test
    void annotatedTypeKeepsItsInitialValueUnderAnotherName() {
        runner.withUserConfiguration(RenamedTopicListener.class).run(context -> {
            Topic<AppState> topic = Topic.of(AppState.class).withName("app_state:2");
            service(context).optimisticUpdate(topic, AppState::increment);
            assertThat(received(context).next()).isEqualTo(new AppState(1, ""));
        });
    }

    @Test
    void topicBeanGivesInitialValueAndOptions() {
        runner.withUserConfiguration(RoomListener.class)
                .withBean(
                        "declared",
                        Topic.class,
                        () -> Topic.of("room:42", Room.class)
                                .withInitial(() -> new Room("initial"))
                                .withConflation())
                .run(context -> {
                    Topic<?> topic = context.getBean("declared", Topic.class);
                    assertThat(service(context).sync(topic).get()).isEqualTo(new Room("initial"));
                });
    }

    @Test
    void allMethodsOfAllBeansAreCalled() {
        runner.withUserConfiguration(OverloadedListeners.class, VersionedListener.class)
                .run(context -> {
                    send(context, 1);
                    eventually().until(() -> received(context).size() == 3);
                    assertThat(registry(context).ids()).hasSize(3);
                });
    }

    @Test
    void deliveryAttributeIsApplied() {
        runner.withUserConfiguration(LatestOnly.class).run(context -> {
            SyncStatus.TopicStatus status = service(context).status().topics().get(0);
            assertThat(status.listeners())
                    .singleElement()
                    .satisfies(it -> assertThat(it.delivery()).isEqualTo(Delivery.LATEST))
                    .satisfies(it -> assertThat(it.name()).isEqualTo("latest-only"));
        });
    }

    @Test
    void listenerMayUpdateItsOwnTopic() {
        runner.withUserConfiguration(CountsToTen.class).run(context -> {
            send(context, 1);
            eventually()
                    .until(() -> service(context)
                                    .fetchLatest(AppState.class)
                                    .orElseThrow()
                                    .value()
                                    .counter()
                            == 10);
        });
    }

    @Component
    record StateListener(Deliveries received) {

        @SyncListener
        void listen(AppState state) {
            received.add(state);
        }
    }

    @Component
    record VersionedListener(Deliveries received) {

        @SyncListener
        void listen(Versioned<AppState> state) {
            received.add(state);
        }
    }

    @Component
    record StateAndVersionListener(Deliveries received) {

        @SyncListener
        void listen(AppState state, Version version) {
            received.add(state + " at " + version);
        }
    }

    @Component
    record RoomListener(Deliveries received) {

        @SyncListener(topic = "room:42")
        void listen(Room room) {
            received.add("room " + room.name());
        }
    }

    @Component
    record NullableRoomListener(Deliveries received) {

        @SyncListener(topic = "room:42")
        void listen(@Nullable Room room) {
            received.add("nullable " + (room == null ? null : room.name()));
        }
    }

    @Component
    record ConfiguredRoomListener(Deliveries received) {

        @SyncListener(topic = "room:${room}")
        void placeholder(Room room) {
            received.add("placeholder " + room.name());
        }

        @SyncListener(topic = "room:#{3 * 4}")
        void expression(Room room) {
            received.add("expression " + room.name());
        }
    }

    @Component
    record RenamedTopicListener(Deliveries received) {

        @SyncListener(topic = "app_state:2")
        void listen(AppState state) {
            received.add(state);
        }
    }

    @Component
    record OverloadedListeners(Deliveries received) {

        @SyncListener
        void one(AppState state) {
            received.add("one " + state.counter());
        }

        @SyncListener
        void one(Versioned<AppState> state) {
            received.add("two " + state.value().counter());
        }
    }

    @Component
    record LatestOnly(Deliveries received) {

        @SyncListener(delivery = Delivery.LATEST, id = "latest-only")
        void listen(AppState state) {
            received.add(state);
        }
    }

    @Component
    record CountsToTen(SyncService service) {

        @SyncListener
        void listen(AppState state) {
            if (state.counter() < 10) {
                service.optimisticUpdate(AppState.class, AppState::increment);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class SendsBeforeStart {

        @Bean
        String sent(SyncService service) {
            service.send(AppState.class, new AppState(42, "before"));
            return "sent";
        }
    }
}
