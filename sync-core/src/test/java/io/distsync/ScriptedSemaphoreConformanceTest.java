package io.distsync;

import io.distsync.semaphore.SemaphoreConformance;

/** Runs the semaphore suite on a {@link ScriptedBackend}, which can delay feeds and break connections. */
class ScriptedSemaphoreConformanceTest extends SemaphoreConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
