package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import java.util.List;

/** Opens the event stores, shards, configuration and caches of release 7b9415ca, which introduced their format. */
class RedisApplicationDataTest extends ApplicationDataConformance {

    RedisApplicationDataTest() {
        super(Mode.REDIS);
    }

    @Override
    List<Succession> successions() {
        return List.of(Succession.from("7b9415ca"));
    }
}
