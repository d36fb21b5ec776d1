package example;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;

class WholeKitTest extends SyncTestKit {

    @Override
    protected BackendFixture backendFixture() {
        return new WrappingFixture();
    }
}
