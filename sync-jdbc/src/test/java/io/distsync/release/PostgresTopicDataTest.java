package io.distsync.release;

import io.distsync.backend.faults.PostgresStore;
import java.util.List;

/** Opens the topics in PostgreSQL of release 0.2.0, which introduced their format. */
class PostgresTopicDataTest extends TopicDataConformance {

    PostgresTopicDataTest() {
        super(PostgresStore.EMPTY);
    }

    @Override
    List<Succession> successions() {
        return List.of(Succession.from("0.2.0"));
    }
}
