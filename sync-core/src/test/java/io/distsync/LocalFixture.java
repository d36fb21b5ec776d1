package io.distsync;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.Map;

/** A fixture in which all nodes share one local backend. */
public final class LocalFixture implements ServiceFixture {

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();

    @Override
    public SyncBackend connect() {
        return store;
    }

    @Override
    public Map<Capability, String> missing() {
        return Map.of(
                Capability.CONNECTION, "the store runs in the same process",
                Capability.FEED_DELAY, "the commit itself notifies subscribers",
                Capability.SERIALIZES, "payloads are not encoded");
    }

    @Override
    public void advance(Duration step) {
        time.advance(step);
    }

    @Override
    public void close() {
        store.close();
    }
}
