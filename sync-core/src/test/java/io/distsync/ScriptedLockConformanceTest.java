package io.distsync;

import io.distsync.lock.LockConformance;

/** Runs the lock suite on a {@link ScriptedBackend}, which can delay feeds and break connections. */
class ScriptedLockConformanceTest extends LockConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
