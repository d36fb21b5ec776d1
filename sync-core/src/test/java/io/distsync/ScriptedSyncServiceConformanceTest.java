package io.distsync;

/** Runs the service suite on a {@link ScriptedBackend}, which serializes payloads and can inject faults. */
class ScriptedSyncServiceConformanceTest extends SyncServiceConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
