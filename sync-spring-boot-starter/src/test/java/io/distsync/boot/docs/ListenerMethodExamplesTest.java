package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Delivery;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.docs.WordFilter.Rule;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the examples of docs/state/listeners.md, and the lambda with previous values, beside a second node. */
class ListenerMethodExamplesTest {

    record Member(String name) {}

    static class Listeners {

        private final List<String> shown;

        Listeners(List<String> shown) {
            this.shown = shown;
        }

        @SyncListener(delivery = Delivery.LATEST)
        void showRule(Versioned<Rule> change) {
            show(change.present() ? change.value().regex() : "no rule");
        }

        @SyncListener(topic = "members")
        void changed(UUID id, @Nullable Member member, @Previous @Nullable Member previous) {
            if (member == null && previous != null) {
                show(previous.name() + " has left");
            }
        }

        @SyncListener(topic = "logouts", laterOnly = true)
        void logOut(long user, @Nullable String reason) {
            if (reason != null) {
                show("logged out " + user);
            }
        }

        @LeaderOnly("indexer")
        @SyncListener(topic = "members")
        void index(String id, @Nullable Member member) {
            show(member == null ? "dropped " + id : "indexed " + member.name());
        }

        private void show(String text) {
            shown.add(text);
        }
    }

    @Test
    void listenersReceiveTheChangesOfAnotherNode() {
        List<String> shown = new CopyOnWriteArrayList<>();
        try (SyncBackend store = LocalSyncBackend.create();
                SyncService other = SyncService.using(store)) {
            SyncMap<Member> members = other.map(Topic.of("members", Member.class));
            SyncMap<String> logouts = other.map(Topic.of("logouts", String.class));
            String id = UUID.randomUUID().toString();
            members.put(id, new Member("Ann"));
            logouts.put("1", "before the start");
            other.send(Rule.class, new Rule("spam"));
            members.onChange(MapListener.withPrevious((change, previous) -> {
                if (!change.versioned().present() && previous != null) {
                    shown.add(previous.name() + " has left");
                }
            }));
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            SyncAutoConfiguration.class,
                            SyncListenerAutoConfiguration.class,
                            SyncElectionAutoConfiguration.class))
                    .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ofMillis(1)))
                    .withBean(Listeners.class, () -> new Listeners(shown))
                    .run(context -> {
                        eventually().until(() -> shown.containsAll(List.of("indexed Ann", "spam")));

                        other.delete(Rule.class);
                        members.remove(id);
                        logouts.put("2", "after the start");

                        eventually()
                                .untilAsserted(() -> assertThat(shown)
                                        .containsExactlyInAnyOrder(
                                                "spam",
                                                "no rule",
                                                "indexed Ann",
                                                "Ann has left",
                                                "Ann has left",
                                                "dropped " + id,
                                                "logged out 2"));
                    });
        }
    }
}
