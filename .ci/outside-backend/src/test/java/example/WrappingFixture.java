package example;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.stream.Collectors;

/** Wraps a local backend whose clock the suites advance. */
final class WrappingFixture implements BackendFixture {

    private final VirtualTime time = new VirtualTime();
    private final SyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();

    @Override
    public SyncBackend open() {
        return new WrappingBackend(store);
    }

    @Override
    public Map<Capability, String> lacking() {
        return EnumSet.complementOf(EnumSet.of(Capability.SECOND_CLIENT, Capability.TIME)).stream()
                .collect(Collectors.toMap(capability -> capability, capability -> "the store is in this process"));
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
