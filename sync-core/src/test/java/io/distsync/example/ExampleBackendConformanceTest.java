package io.distsync.example;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FLUSH_CACHES;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_LOG;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOST_REPLY;
import static io.distsync.testsupport.prerequisite.Prerequisite.REFUSAL;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.prerequisite.Prerequisite.TURNS;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.stream.Collectors;

@Lacks({
    WALL_CLOCK,
    CONNECTION,
    SILENCE,
    LOST_REPLY,
    REFUSAL,
    RESTART,
    REWIND,
    LOSE_STATE,
    LOSE_LOG,
    LOSE_TOPIC,
    FLUSH_CACHES,
    FOREIGN_DATA,
    UNKNOWN_LAYOUT,
    ADMIN,
    TURNS
})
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
