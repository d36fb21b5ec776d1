package io.distsync.cache;

import io.distsync.LocalFixture;
import io.distsync.ServiceFixture;

class LocalCacheConformanceTest extends CacheConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new LocalFixture();
    }
}
