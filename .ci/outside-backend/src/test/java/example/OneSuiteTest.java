package example;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;

class OneSuiteTest extends SyncBackendConformance {

    @Override
    protected BackendFixture fixture() {
        return new WrappingFixture();
    }
}
