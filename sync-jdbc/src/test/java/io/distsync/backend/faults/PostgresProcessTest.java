package io.distsync.backend.faults;

import static io.distsync.backend.faults.PostgresStore.KIND;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Runs the core's scenarios with real processes on PostgreSQL. Each one pauses or kills processes, or kills the server. */
@ServerTest
@FullBuildTest
class PostgresProcessTest {

    @Test
    @DisplayName("stale tokens are rejected, no token repeats, and no lock or permit leaks")
    void locks() {
        run(new LockProcessTest(), test -> test.runScenario(KIND, 3), LockProcessTest::stop);
    }

    @Test
    @DisplayName("E2: terms never overlap, and each is reported once")
    void elections() {
        run(new ElectionProcessTest(), test -> test.manyFaults(KIND), ElectionProcessTest::stop);
    }

    @Test
    @DisplayName("H2: no shard has two owners")
    void shards() {
        run(new ShardProcessTest(), test -> test.faults(KIND), ShardProcessTest::stop);
    }

    @Test
    @DisplayName("R5: all live processes are listed with correct job counts")
    void registry() {
        run(new RegistryProcessTest(), test -> test.manyFaults(KIND), RegistryProcessTest::stop);
    }

    @Test
    @DisplayName("R9: no view drops an instance in an outage that is longer than the lease")
    void registryOutage() {
        run(new RegistryProcessTest(), test -> test.longOutage(KIND), RegistryProcessTest::stop);
    }

    @Test
    @DisplayName("V5: lost messages and a crash neither lose nor repeat an event")
    void events() {
        run(new EventStoreFaultsTest(), test -> test.networkFaultsAndCrash(KIND), EventStoreFaultsTest::closeAll);
    }

    @Test
    @DisplayName("V5: a projection counts each event once although its owners are paused and killed")
    void projections() {
        run(new EventStoreFaultsTest(), test -> test.killedOwners(KIND), EventStoreFaultsTest::closeAll);
    }

    private static <T> void run(T test, Consumer<T> scenario, Consumer<T> cleanUp) {
        try {
            scenario.accept(test);
        } finally {
            cleanUp.accept(test);
        }
    }
}
