package io.distsync;

import io.distsync.cache.CacheConformance;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the cache suite on a custom backend without a cache store, which can break connections. */
@FullBuildTest
class ScriptedCacheConformanceTest extends CacheConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
