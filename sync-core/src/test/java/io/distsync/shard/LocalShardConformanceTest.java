package io.distsync.shard;

import io.distsync.LocalFixture;
import io.distsync.ServiceFixture;

class LocalShardConformanceTest extends ShardConformance {

    @Override
    protected ServiceFixture createStore() {
        return new LocalFixture();
    }
}
