package io.distsync.backend.faults;

import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;

/** Runs scenarios on PostgreSQL without inheriting the {@link StoreFaultScenarios}. */
abstract class PostgresFaultTestBase extends FaultTestBase {

    @Override
    PostgresStore startStore() {
        return PostgresStore.launch();
    }

    @Override
    NodeBackend connect(FaultProxy proxy, Settings settings) {
        return PostgresStore.node(PostgresStore.dataSource(proxy.port()));
    }
}
