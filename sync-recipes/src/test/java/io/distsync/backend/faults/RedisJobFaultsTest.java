package io.distsync.backend.faults;

import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the {@link JobFaultScenario} in Redis mode. A restart of the store kills the server. */
@ServerTest
@FullBuildTest
class RedisJobFaultsTest implements JobFaultScenario.Subject {

    @AutoClose
    private final Servers servers = Servers.start(Servers.Mode.REDIS, Durability.ALWAYS);

    @Test
    void eachDueTimeIsFinishedOnceDespiteFaults() {
        JobFaultScenario.run(this);
    }

    @Override
    public List<String> arguments(String node) {
        return servers.arguments();
    }

    @Override
    public void restartStore(JobFaultScenario scenario, String survivor) {
        servers.kill();
        servers.start();
    }
}
