package io.distsync.config;

import io.distsync.LocalFixture;
import io.distsync.ServiceFixture;

class LocalConfigConformanceTest extends ConfigConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new LocalFixture();
    }
}
