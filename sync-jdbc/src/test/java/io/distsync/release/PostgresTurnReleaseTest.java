package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;

/** Runs the release compatibility suite of turns in PostgreSQL mode. */
class PostgresTurnReleaseTest extends TurnReleaseConformance {

    PostgresTurnReleaseTest() {
        super(PostgresStore.EMPTY);
    }
}
