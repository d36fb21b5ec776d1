package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.docs.Downloads.Stats;
import io.distsync.boot.docs.WordFilter.Rule;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Runs the beans with which docs/state/updates.md, maps.md and listeners.md begin. */
@ExtendWith(OutputCaptureExtension.class)
class StateExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final SyncService other = nodes.node();

    private final ApplicationContextRunner contexts = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class));

    @Test
    void downloadsOfAllNodesAreCountedAndLogged(CapturedOutput output) {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel(Downloads.class.getName(), LogLevel.INFO);
        contexts.withBean(Downloads.class).run(context -> {
            Downloads downloads = context.getBean(Downloads.class);
            assertThat(downloads.count()).isZero();

            downloads.add("a.pdf");
            assertThat(downloads.count()).isEqualTo(1);
            other.optimisticUpdate(Stats.class, current -> new Stats(current.count() + 1, "b.pdf"));

            eventually().untilAsserted(() -> assertThat(output).contains("2 downloads, the last one was b.pdf"));
            downloads.reset();
            assertThat(other.fetchLatest(Stats.class).map(Versioned::value)).contains(new Stats());
        });
    }

    @Test
    void eachAccountHasItsOwnBalance() {
        contexts.withBean(Accounts.class).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            SyncMap<Long> stored = other.map(Accounts.ACCOUNTS);

            accounts.setBalance("alice", 100);
            assertThat(accounts.deposit("bob", 5)).isEqualTo(5);
            assertThat(stored.asMap()).isEqualTo(Map.of("alice", 100L, "bob", 5L));

            accounts.remove("bob");
            assertThat(stored.get("bob")).isEmpty();
            assertThat(accounts.balance("alice")).isEqualTo(100);
            assertThat(accounts.balance("bob")).isZero();
        });
    }

    @Test
    void filterReceivesTheStoredRuleAndThenEachChange() {
        other.send(Rule.class, new Rule("lottery"));
        contexts.withBean(WordFilter.class).run(context -> {
            WordFilter filter = context.getBean(WordFilter.class);
            eventually().until(() -> !filter.accepts("a lottery win"));

            filter.block("casino");

            eventually().until(() -> !filter.accepts("a new casino"));
            assertThat(filter.accepts("a lottery win")).isTrue();
        });
    }
}
