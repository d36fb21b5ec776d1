package io.distsync.example;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.stream.Collectors;

class ExampleBackendConformanceTest extends SyncBackendConformance {

    @Override
    protected BackendFixture fixture() {
        return new ExampleFixture();
    }

    private static final class ExampleFixture implements BackendFixture {

        private final VirtualTime time = new VirtualTime();
        private final ExampleBackend backend = new ExampleBackend(time, Scheduler.givenOrThreaded(time, "example"));

        @Override
        public SyncBackend open() {
            return backend;
        }

        @Override
        public void advance(Duration step) {
            time.advance(step);
        }

        @Override
        public Map<Capability, String> lacking() {
            return EnumSet.complementOf(EnumSet.of(Capability.SECOND_CLIENT, Capability.TIME)).stream()
                    .collect(Collectors.toMap(capability -> capability, capability -> "the store is in this process"));
        }

        @Override
        public void close() {
            backend.close();
        }
    }
}
