package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.Delivery;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Component;

/** Tests topic resolution and the values that {@link SyncListener} methods receive. */
class SyncListenerTest extends AbstractSyncListenerTest {

    @Test
    void methodIsToldEveryChangeInOrder() {
        runner.withUserConfiguration(OfState.class).run(context -> {
            for (int i = 1; i <= 100; i++) {
                send(context, i);
            }
            for (int i = 1; i <= 100; i++) {
                assertThat(heard(context).next()).isEqualTo(new AppState(i, ""));
            }
        });
    }

    @Test
    void presentStateIsToldFirst() {
        runner.withUserConfiguration(OfState.class, SendsBeforeStart.class)
                .run(context -> assertThat(heard(context).next()).isEqualTo(new AppState(42, "before")));
    }

    @Test
    void deleteIsToldAsTheInitialValue() {
        runner.withUserConfiguration(OfState.class).run(context -> {
            send(context, 1);
            assertThat(heard(context).next()).isEqualTo(new AppState(1, ""));
            service(context).delete(AppState.class);
            assertThat(heard(context).next()).isEqualTo(new AppState(0, ""));
        });
    }

    @Test
    void versionedTellsADeleteApart() {
        runner.withUserConfiguration(OfVersioned.class).run(context -> {
            Versioned<AppState> sent = send(context, 1);
            assertThat(heard(context).next()).isEqualTo(sent);
            service(context).delete(AppState.class);
            assertThat(heard(context).next())
                    .isInstanceOfSatisfying(
                            Versioned.class, it -> assertThat(it.present()).isFalse());
        });
    }

    @Test
    void secondParameterIsTheVersion() {
        runner.withUserConfiguration(OfStateAndVersion.class).run(context -> {
            Versioned<AppState> sent = send(context, 1);
            assertThat(heard(context).next()).isEqualTo(sent.value() + " at " + sent.version());
        });
    }

    @Test
    void deleteWithoutInitialValueIsNullOnlyWhereNullIsTaken() {
        runner.withUserConfiguration(OfRoom.class, OfNullableRoom.class).run(context -> {
            Topic<Room> topic = Topic.of("room:42", Room.class);
            service(context).send(topic, new Room("a"));
            service(context).delete(topic);
            service(context).send(topic, new Room("b"));
            await().atMost(BOUND).until(() -> heard(context).size() == 5);
            assertThat(heard(context).all())
                    .containsExactlyInAnyOrder("room a", "room b", "nullable a", "nullable null", "nullable b");
        });
    }

    @Test
    void topicMayBeAPlaceholderOrAnExpression() {
        runner.withUserConfiguration(OfConfiguredRoom.class)
                .withPropertyValues("room=kitchen")
                .run(context -> {
                    service(context).send(Topic.of("room:kitchen", Room.class), new Room("k"));
                    assertThat(heard(context).next()).isEqualTo("placeholder k");
                    service(context).send(Topic.of("room:12", Room.class), new Room("e"));
                    assertThat(heard(context).next()).isEqualTo("expression e");
                });
    }

    @Test
    void annotatedTypeKeepsItsInitialValueUnderAnotherName() {
        runner.withUserConfiguration(OfOtherName.class).run(context -> {
            Topic<AppState> topic = Topic.of(AppState.class).withName("app_state:2");
            service(context).optimisticUpdate(topic, AppState::increment);
            assertThat(heard(context).next()).isEqualTo(new AppState(1, ""));
        });
    }

    @Test
    void topicBeanGivesInitialValueAndOptions() {
        runner.withUserConfiguration(OfRoom.class)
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
    void severalMethodsAndSeveralBeansAreTold() {
        runner.withUserConfiguration(Several.class, OfVersioned.class).run(context -> {
            send(context, 1);
            await().atMost(BOUND).until(() -> heard(context).size() == 3);
            assertThat(registry(context).ids()).hasSize(3);
        });
    }

    @Test
    void deliveryReachesTheService() {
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
            await().atMost(BOUND)
                    .until(() -> service(context)
                                    .fetchLatest(AppState.class)
                                    .orElseThrow()
                                    .value()
                                    .counter()
                            == 10);
        });
    }

    @Component
    record OfState(Heard heard) {

        @SyncListener
        void listen(AppState state) {
            heard.add(state);
        }
    }

    @Component
    record OfVersioned(Heard heard) {

        @SyncListener
        void listen(Versioned<AppState> state) {
            heard.add(state);
        }
    }

    @Component
    record OfStateAndVersion(Heard heard) {

        @SyncListener
        void listen(AppState state, Version version) {
            heard.add(state + " at " + version);
        }
    }

    @Component
    record OfRoom(Heard heard) {

        @SyncListener(topic = "room:42")
        void listen(Room room) {
            heard.add("room " + room.name());
        }
    }

    @Component
    record OfNullableRoom(Heard heard) {

        @SyncListener(topic = "room:42")
        void listen(@Nullable Room room) {
            heard.add("nullable " + (room == null ? null : room.name()));
        }
    }

    @Component
    record OfConfiguredRoom(Heard heard) {

        @SyncListener(topic = "room:${room}")
        void placeholder(Room room) {
            heard.add("placeholder " + room.name());
        }

        @SyncListener(topic = "room:#{3 * 4}")
        void expression(Room room) {
            heard.add("expression " + room.name());
        }
    }

    @Component
    record OfOtherName(Heard heard) {

        @SyncListener(topic = "app_state:2")
        void listen(AppState state) {
            heard.add(state);
        }
    }

    @Component
    record Several(Heard heard) {

        @SyncListener
        void one(AppState state) {
            heard.add("one " + state.counter());
        }

        @SyncListener
        void one(Versioned<AppState> state) {
            heard.add("two " + state.value().counter());
        }
    }

    @Component
    record LatestOnly(Heard heard) {

        @SyncListener(delivery = Delivery.LATEST, id = "latest-only")
        void listen(AppState state) {
            heard.add(state);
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
