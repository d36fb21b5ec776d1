package io.distsync;

import io.distsync.counter.CounterConformance;

/** Runs the counter suite on a {@link ScriptedBackend}, which can delay feeds and break connections. */
class ScriptedCounterConformanceTest extends CounterConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }
}
