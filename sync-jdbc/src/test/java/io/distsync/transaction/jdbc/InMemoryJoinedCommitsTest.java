package io.distsync.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.distsync.SyncMetrics;
import io.distsync.SyncService;
import io.distsync.backend.BackendTransaction;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.local.LocalTransaction;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.time.VirtualTime;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.TransactionParticipant;
import io.distsync.transaction.jdbc.Bank.Booked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class InMemoryJoinedCommitsTest extends JoinedFinishContract {

    @AutoClose
    private final LocalSyncBackend backend = LocalSyncBackend.create();

    @Override
    SyncBackend backend() {
        return backend;
    }

    @Override
    void commit(SyncService service, Consumer<SyncTransaction> work) {
        try (LocalTransaction store = backend.begin();
                TransactionParticipant participant = TransactionParticipant.join(service, store)) {
            work.accept(participant.transaction());
            participant.beforeCommit();
            participant.afterCommit();
        }
    }

    @Test
    void waitForTheLockDoesNotCountTowardsTheTimeout() {
        VirtualTime time = new VirtualTime();
        try (SyncService service = SyncService.builder(backend).time(time).build();
                EventStore<Booked> store = Bank.open(service, "slow");
                LocalTransaction memory = backend.begin()) {
            BackendTransaction slow = mock(BackendTransaction.class, delegatesTo(memory));
            doAnswer(call -> {
                        time.advance(Duration.ofMinutes(1));
                        memory.lock(call.getArgument(0));
                        return null;
                    })
                    .when(slow)
                    .lock(any());

            try (TransactionParticipant participant = TransactionParticipant.join(service, slow)) {
                assertThat(participant
                                .transaction()
                                .append(store, "log", Expected.any(), List.of(new Booked(1)))
                                .version())
                        .isEqualTo(1);
            }
        }
    }

    @Test
    void metricsCountOnlyCommittedWrites() {
        List<String> committed = new ArrayList<>();
        SyncMetrics metrics = new SyncMetrics() {
            @Override
            public void committed(String topic, int updates, Duration elapsed) {
                committed.add(topic);
            }
        };
        try (SyncService service = SyncService.builder(backend).metrics(metrics).build()) {
            commit(service, tx -> {
                tx.send(stock, 1);
                assertThat(committed).isEmpty();
            });
        }

        assertThat(committed).containsExactly(stock.name());
    }
}
