package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.docs.NoticeBoard.Notice;
import io.distsync.boot.docs.SalesFigures.OrderPlaced;
import io.distsync.boot.docs.Turnstile.Guests;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the examples in concepts.md, existing-application.md and spring-boot.md of docs/start. */
@ExtendWith(OutputCaptureExtension.class)
class StartExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ApplicationContextRunner contexts = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class));

    @Test
    void turnstileCountsTheGuestsOfAllNodes(CapturedOutput output) {
        contexts.withBean(Turnstile.class).run(context -> {
            Turnstile turnstile = context.getBean(Turnstile.class);

            turnstile.enter();
            assertThat(turnstile.count()).isEqualTo(1);
            nodes.node().optimisticUpdate(Guests.class, current -> new Guests(current.count() + 1));

            eventually().untilAsserted(() -> assertThat(output).containsSubsequence("Guests: 1", "Guests: 2"));
            assertThat(turnstile.count()).isEqualTo(2);
        });
    }

    @Test
    void injectedHandleWritesForAllNodes(CapturedOutput output) {
        contexts.withBean(NoticeBoard.class).run(context -> {
            NoticeBoard board = context.getBean(NoticeBoard.class);
            assertThat(board.current()).isEqualTo(new Notice("", 0));

            board.post("Lunch");
            board.like();

            assertThat(nodes.node().fetchLatest(Notice.class).map(Versioned::value))
                    .contains(new Notice("Lunch", 1));
            eventually().untilAsserted(() -> assertThat(output).contains("Lunch has 1 likes"));
        });
    }

    @Test
    void serviceWritesTheStateOfAHandle() {
        contexts.withBean(NoticeBoard.class).run(context -> {
            SyncService service = context.getBean(SyncService.class);

            service.send(Notice.class, new Notice("Welcome", 0));
            service.optimisticUpdate(Notice.class, current -> new Notice(current.text(), current.likes() + 1));
            Optional<Versioned<Notice>> stored = service.fetchLatest(Notice.class);

            assertThat(stored.map(Versioned::value)).contains(new Notice("Welcome", 1));
            assertThat(context.getBean(NoticeBoard.class).current()).isEqualTo(new Notice("Welcome", 1));
        });
    }

    @Test
    void qualifierSelectsATopicBean() {
        contexts.withUserConfiguration(LimitTopics.class, UploadPolicy.class).run(context -> {
            UploadPolicy policy = context.getBean(UploadPolicy.class);
            assertThat(policy.allows(10)).isTrue();
            assertThat(policy.allows(11)).isFalse();

            nodes.node().send(new LimitTopics().uploadLimit(), 11);

            eventually().until(() -> policy.allows(11));
        });
    }

    @Test
    void onlyCommittedOrdersAreCounted() {
        contexts.withBean(TransactionalEventListenerFactory.class)
                .withBean(SalesFigures.class)
                .run(context -> {
                    var transactions = new TransactionTemplate(new EmptyTransactions());

                    transactions.executeWithoutResult(status -> {
                        context.publishEvent(new OrderPlaced(5));
                        status.setRollbackOnly();
                    });
                    transactions.executeWithoutResult(status -> context.publishEvent(new OrderPlaced(2)));

                    assertThat(context.getBean(SalesFigures.class).itemsSold()).isEqualTo(2);
                });
    }

    /** Runs Spring's transaction callbacks without a database. */
    private static final class EmptyTransactions extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
