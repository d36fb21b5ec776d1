package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

/** Runs the examples of docs/state/messages-and-timers.md on two nodes. */
class MessagesAndTimersTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final List<String> shown = new CopyOnWriteArrayList<>();

    @Test
    void eachRunningNodeReceivesAMessageOnce() {
        announcer("a").run(first -> {
            first.getBean(Announcements.class).send("/topic/news", "early");
            announcer("b").run(second -> {
                second.getBean(Announcements.class).send("/topic/news", "late");

                eventually()
                        .untilAsserted(
                                () -> assertThat(shown).containsExactlyInAnyOrder("a early", "a late", "b late"));
            });
        });
    }

    @Test
    void successorOfAKilledLeaderFiresOnlyTheRemainingTimer() {
        SyncBackend connection = nodes.connect();
        timer("a", connection).run(leader -> {
            TurnTimers timers = leader.getBean(TurnTimers.class);
            timers.start("first", Duration.ZERO);
            eventually().until(() -> shown.contains("a first"));
            timer("b", nodes.connect()).run(successor -> {
                timers.start("fired", Duration.ZERO);
                eventually().until(() -> shown.contains("a fired"));
                timers.start("cancelled", Duration.ofHours(1));
                assertThat(timers.cancel("cancelled")).isTrue();
                assertThat(timers.cancel("fired")).isFalse();

                connection.close();
                successor.getBean(TurnTimers.class).start("remaining", Duration.ZERO);

                eventually()
                        .during(Duration.ofSeconds(1))
                        .untilAsserted(() -> assertThat(shown).containsExactly("a first", "a fired", "b remaining"));
            });
        });
    }

    private ApplicationContextRunner announcer(String node) {
        return nodes.contexts()
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
                .withBean(
                        SimpMessagingTemplate.class,
                        () -> new SimpMessagingTemplate(
                                (message, timeout) -> shown.add(node + " " + message.getPayload())))
                .withBean(Announcements.class);
    }

    private ApplicationContextRunner timer(String node, SyncBackend connection) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncElectionAutoConfiguration.class))
                .withPropertyValues("sync.election.lease=3s")
                .withBean(SyncBackend.class, () -> connection)
                .withUserConfiguration(SchedulingConfiguration.class)
                .withInitializer(context -> context.addApplicationListener(event -> {
                    if (event instanceof PayloadApplicationEvent<?> published
                            && published.getPayload() instanceof TurnTimers.TurnExpired expired) {
                        shown.add(node + " " + expired.game());
                    }
                }))
                .withBean(TurnTimers.class);
    }
}
