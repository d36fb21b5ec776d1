package io.distsync.boot.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;

import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import io.distsync.boot.test.AutoConfigureSync;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs an application in PostgreSQL mode on H2, which only the store of a test allows. */
@SpringBootTest(classes = InMemorySyncTransactionsTest.Application.class, properties = "sync.mode=jdbc")
@AutoConfigureSync
@ImportAutoConfiguration({DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class})
@SlowTest
class InMemorySyncTransactionsTest {

    @SyncTopic("trail")
    record Trail(String steps) {

        Trail() {
            this("");
        }
    }

    static class Application {

        final List<String> heard = new CopyOnWriteArrayList<>();

        @SyncListener
        void on(Trail trail) {
            heard.add(trail.steps());
        }
    }

    @Autowired
    Application application;

    @Autowired
    SyncTransactions transactions;

    @Autowired
    PlatformTransactionManager manager;

    @Test
    void listenerHearsOnlyTheStepsThatSurviveTheirSavepoints() {
        TransactionTemplate nested = new TransactionTemplate(manager);
        nested.setPropagationBehavior(PROPAGATION_NESTED);

        nested.executeWithoutResult(outer -> {
            nested.executeWithoutResult(inner -> {
                step("x");
                inner.setRollbackOnly();
            });
            step("a");
            nested.executeWithoutResult(inner -> {
                step("x");
                inner.setRollbackOnly();
            });
            nested.executeWithoutResult(inner -> step("b"));
        });

        eventually().until(() -> application.heard.contains("ab"));
        assertThat(application.heard).isSubsetOf("", "a", "ab");
    }

    record Untyped(Object value) {}

    @Test
    void transactionReadsItsValuesAsADatabaseStoresThem() {
        Topic<Untyped> topic = Topic.of("untyped", Untyped.class);
        new TransactionTemplate(manager).executeWithoutResult(status -> {
            transactions.current().send(topic, new Untyped(7L));

            assertThat(transactions.current().get(topic).orElseThrow().value()).isEqualTo(new Untyped(7));
        });
    }

    private void step(String name) {
        transactions.current().update(Trail.class, trail -> new Trail(trail.steps() + name));
    }
}
