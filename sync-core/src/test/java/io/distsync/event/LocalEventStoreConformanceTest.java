package io.distsync.event;

import io.distsync.LocalFixture;
import io.distsync.ServiceFixture;

class LocalEventStoreConformanceTest extends EventStoreConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new LocalFixture();
    }
}
