package io.distsync.boot.internal.cache;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.SlowTest;

@SlowTest
class LocalSpringCacheTest extends SpringCacheConformance {

    @Override
    void start() {
        LocalSyncBackend backend = closeLater(LocalSyncBackend.create());
        addNodes(2, node -> node.getBeanFactory().registerSingleton("backend", backend));
    }

    @Override
    boolean sharesValues() {
        return false;
    }
}
