package io.distsync;

/** Runs the service conformance suite on the local backend. */
class LocalSyncServiceConformanceTest extends SyncServiceConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new LocalFixture();
    }
}
