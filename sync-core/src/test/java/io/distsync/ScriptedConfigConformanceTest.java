package io.distsync;

import io.distsync.config.ConfigConformance;

/** Runs the configuration suite on a {@link ScriptedBackend}, which can delay feeds and break connections. */
class ScriptedConfigConformanceTest extends ConfigConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
