package io.distsync.transaction.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.local.LocalTransaction;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.TransactionParticipant;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;

class InMemoryJoinedCommitsTest extends JoinedCommitsContract {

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
}
