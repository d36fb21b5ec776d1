package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Shared;
import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a fault meets the next commit, although the lease of an earlier test has just ended on the same server. */
@ServerTest
class RedisFixtureTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration TTL = Duration.ofSeconds(1);

    private final String topic = UUID.randomUUID().toString();

    @AutoClose
    private final RedisFixture fixture = STORE.get().fixture();

    @AutoClose
    private final SyncBackend client = fixture.open();

    @BeforeEach
    void endALease() {
        commit(1, LeaseRule.fixed(TTL));
        STORE.get().server().call("INCRBY", RedisFixture.NOW, String.valueOf(2 * TTL.toMillis()));
    }

    @Test
    void sweepDoesNotTakeTheRefusal() {
        fixture.refuseNext(client);
        fixture.advance(Duration.ZERO);

        assertThatThrownBy(() -> commit(2, LeaseRule.none())).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void sweepDoesNotTakeTheLostReply() {
        fixture.loseNextReply(client);
        fixture.advance(Duration.ZERO);

        assertThatThrownBy(() -> commit(2, LeaseRule.none())).isInstanceOf(OutcomeUnknownException.class);
    }

    private void commit(long sequence, LeaseRule lease) {
        List<Mutation> put = List.of(Mutation.put("a", Payload.ofInteger(sequence), lease));
        answer(client.commit(Commit.of(topic, new RequestId(1, sequence), Version.ABSENT, List.of(), put)));
    }
}
