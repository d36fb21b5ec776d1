package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import java.util.List;

/** Opens the jobs and event handlers of release 0.2.0, which introduced their format. */
class RedisWorkerDataTest extends WorkerDataConformance {

    RedisWorkerDataTest() {
        super(Mode.REDIS);
    }

    @Override
    List<Succession> successions() {
        return List.of(Succession.from("0.2.0"));
    }
}
