package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a password that changes while nodes run. */
@ServerTest
@FullBuildTest
class RedisPasswordChangeTest extends RedisTestCase {

    private final AtomicReference<String> password = new AtomicReference<>("old");

    @BeforeEach
    void createUser() {
        server.call("ACL", "SETUSER", "node", "reset", "on", ">old", "allkeys", "allchannels", "+@all");
    }

    @Test
    void nodeWithTheOldPasswordWorksUntilItsNextConnection() {
        try (SyncBackend backend = connect()) {
            assertThat(backend.read("t", Selection.none())).succeedsWithin(BOUND);

            server.call("ACL", "SETUSER", "node", ">new", "<old");
            assertThat(backend.read("t", Selection.none())).succeedsWithin(BOUND);
            server.call("CLIENT", "KILL", "USER", "node");

            eventually()
                    .untilAsserted(() -> assertThat(backend.read("t", Selection.none()))
                            .failsWithin(BOUND)
                            .withThrowableThat()
                            .withCauseInstanceOf(RejectedException.class)
                            .withMessageContaining("WRONGPASS"));
            assertThat(backend.info().details().get("problem")).contains("WRONGPASS");
        }
    }

    @Test
    void nodesAskTheirCredentialsProviderForEachConnection() {
        try (FailoverLoad load = new FailoverLoad()) {
            load.add(connect());
            load.add(connect());
            load.awaitProgress();

            server.call("ACL", "SETUSER", "node", ">new");
            password.set("new");
            server.call("ACL", "SETUSER", "node", "<old");
            assertThat(server.call("CLIENT", "KILL", "USER", "node")).isEqualTo(4L);

            load.awaitProgress();
            load.assertNothingLost();
        }
    }

    private SyncBackend connect() {
        RedisURI uri = RedisURI.create(server.uri());
        uri.setCredentialsProvider(RedisCredentialsProvider.from(() -> RedisCredentials.just("node", password.get())));
        return RedisSyncBackend.builder(driver, uri).build();
    }
}
