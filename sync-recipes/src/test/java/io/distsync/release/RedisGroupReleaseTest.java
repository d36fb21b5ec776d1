package io.distsync.release;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.backend.redis.HeldDriver;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks that groups of this build and the updates of a published release share their topics. */
@ServerTest
class RedisGroupReleaseTest {

    private static final List<String> STATES = List.of("a", "b", "c");
    private static final int ROUNDS = 100;

    private long sequence;

    @Test
    void publishedNodeContendsWithGroupsAndReceivesEachChange() {
        try (Servers servers = Mode.REDIS.start(Durability.NONE);
                Processes processes = new Processes();
                HeldDriver driver = new HeldDriver();
                SyncBackend current = RedisSyncBackend.builder(
                                driver.client(), RedisURI.create(servers.redis().uri()))
                        .withoutSweeps()
                        .build()) {
            Node published = NodeProcess.connect(processes, Release.previous(), servers.arguments());
            STATES.forEach(published::listen);
            STATES.forEach(state -> published.increment(state, 1));

            for (int round = 0; round < ROUNDS; round++) {
                List<Commit> commits =
                        STATES.stream().map(state -> increment(current, state)).toList();
                int overtaken = round % STATES.size();
                published.increment(STATES.get(overtaken), 1);
                List<CompletionStage<CommitResult>> replies = driver.commitTogether(current, commits);
                for (int i = 0; i < replies.size(); i++) {
                    assertThat(answer(replies.get(i))).isInstanceOf(i == overtaken ? Conflict.class : Committed.class);
                }
            }

            assertThat(driver.groups()).isEqualTo(ROUNDS);
            List<Long> all = LongStream.rangeClosed(1, ROUNDS + 1).boxed().toList();
            eventually()
                    .untilAsserted(() ->
                            assertThat(STATES).map(published::receivedValues).containsOnly(all));
            assertThat(published.unreadable()).isEmpty();
        }
    }

    private Commit increment(SyncBackend backend, String state) {
        Entry entry = answer(backend.read(state, Selection.keys(""))).entries().get(0);
        return Commit.of(
                state,
                new RequestId(1, ++sequence),
                entry.version(),
                List.of(Check.versionIs("", entry.version())),
                List.of(Mutation.put("", Payload.ofInteger(entry.payload().integer() + 1))));
    }
}
