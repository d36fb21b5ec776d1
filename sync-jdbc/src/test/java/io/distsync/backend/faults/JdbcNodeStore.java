package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs a node of the operations suite in PostgreSQL mode. */
final class JdbcNodeStore implements NodeStore {

    @Override
    public SyncBackend open(NodeSettings settings) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(settings.get(Setting.JDBC_URL));
        JdbcSyncBackend backend = JdbcSyncBackend.builder(dataSource)
                .schema(settings.get(Setting.SCHEMA))
                .build();
        try {
            backend.connect();
            return backend;
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }
}
