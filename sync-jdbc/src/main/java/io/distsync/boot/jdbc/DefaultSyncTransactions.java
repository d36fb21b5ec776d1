package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.transaction.SyncTransaction;
import org.jspecify.annotations.Nullable;

/** Joins the current transaction for one service. */
class DefaultSyncTransactions implements SyncTransactions {

    private final SyncService service;
    private final Participation.@Nullable Factory factory;

    /** @param factory {@code null} if the store of the service has no transactions */
    DefaultSyncTransactions(SyncService service, Participation.@Nullable Factory factory) {
        this.service = service;
        this.factory = factory;
    }

    @Override
    public SyncTransaction current() {
        if (factory != null) {
            return ObservedTransaction.current().join(factory);
        }
        String store = service.status().backend().name();
        if (store.equals("jdbc")) {
            throw new IllegalStateException(
                    "the SyncService does not use a JdbcSyncBackend bean; declare that bean, and"
                            + " forward unwrap() in any wrapper");
        }
        throw new IllegalStateException("joined commits need sync.mode=jdbc, but the SyncService uses the store '"
                + store + "'; set that mode, or annotate a test with @AutoConfigureSync");
    }
}
