package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Release;
import java.util.List;

/** Runs the release compatibility suite of turns in PostgreSQL mode, for the previous release. */
class PostgresTurnReleaseTest extends TurnReleaseConformance {

    PostgresTurnReleaseTest() {
        super(PostgresStore.EMPTY);
    }

    @Override
    List<Release> releases() {
        return List.of(Release.previous());
    }
}
