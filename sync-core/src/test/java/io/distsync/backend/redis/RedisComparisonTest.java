package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.backend.support.ReferenceTopic.describe;
import static io.distsync.backend.support.ReferenceTopic.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.support.RandomCommits;
import io.distsync.backend.support.ReferenceTopic;
import io.distsync.backend.support.TopicStore;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares each commit script with {@link TopicStore}, the reference implementation of the commit rules, on random input. */
@ServerTest
@ParameterizedClass(name = "with a broadcaster: {0}")
@ValueSource(booleans = {false, true})
class RedisComparisonTest extends RedisTestCase {

    private static final int TRIALS = Integer.getInteger("sync.test.trials", 20);
    private static final String REPLIES = "test:replies";

    @Parameter
    boolean broadcast;

    private final Set<String> kinds = new HashSet<>();
    private long now = 1_700_000_000_000L;
    private HeldDriver held;
    private SyncBackend backend;

    @BeforeEach
    void open() {
        advance(0);
        held = new HeldDriver();
        Iterator<Kind> scripts = List.of(Kind.values()).iterator();
        RedisSyncBackend.Builder builder = RedisSyncBackend.builder(held.client(), RedisURI.create(server.uri()))
                .withoutSweeps()
                .heartbeat(Duration.ofMinutes(1))
                .rewriteScripts(script -> RedisFixture.onTestClock(recordingReplies(scripts.next(), script)));
        backend = (broadcast ? builder.broadcaster(new UnavailableBroadcaster()) : builder).build();
    }

    @AfterEach
    void close() {
        backend.close();
        held.close();
    }

    @Test
    void eachScriptAgrees() {
        RandomTrials.run(TRIALS, random -> {
            Sender sender = new Sender(random);
            for (int step = 0; step < 80; step++) {
                Commit commit = sender.next();
                sender.compare(commit, backend.commit(commit));
                if (random.below(10) == 0) {
                    advance(random.between(1, 20));
                    sender.compareEntries();
                }
            }
            sender.compareStoredData();
        });

        assertThat(kinds)
                .contains("Committed", "Conflict", "Partial", ReferenceTopic.REJECTED, "EXPIRED", "DELETE", "WRITE");
        assertThat(strings("SMEMBERS", REPLIES))
                .contains("COMMIT C", "COMMIT X", "COMMIT R")
                .contains("PUT C", "PUT X", "PUT G")
                .contains("QUEUE C", "QUEUE G", "APPEND C", "APPEND G");
    }

    @Test
    void eachMemberOfAGroupAgrees() {
        RandomTrials.run(TRIALS / 5, random -> {
            List<Sender> senders =
                    Stream.generate(() -> new Sender(random)).limit(8).toList();
            for (int step = 0; step < 60; step++) {
                List<Commit> commits = senders.stream().map(Sender::next).toList();
                List<CompletionStage<CommitResult>> replies = held.commitTogether(backend, commits);
                for (int i = 0; i < senders.size(); i++) {
                    senders.get(i).compare(commits.get(i), replies.get(i));
                }
            }
            senders.forEach(Sender::compareStoredData);
        });

        assertThat(strings("SMEMBERS", REPLIES)).contains("grouped PUT C", "grouped PUT X", "grouped PUT G");
    }

    /** Makes a commit script record its name with the first letter of each reply. */
    private static String recordingReplies(Kind kind, String script) {
        String name = kind == Kind.GROUP ? "grouped PUT" : kind.name();
        String call = "local reply = commit()";
        return script.replace(
                call,
                call
                        + " redis.call('SADD', '%s', '%s ' .. string.sub(reply[1] or reply, 1, 1))"
                                .formatted(REPLIES, name));
    }

    private void advance(int millis) {
        now += millis;
        server.call("SET", RedisFixture.NOW, Long.toString(now));
    }

    private static List<String> strings(String... command) {
        return ((List<?>) Objects.requireNonNull(server.call(command)))
                .stream().map(String::valueOf).toList();
    }

    /** The only writer of a new topic. */
    private final class Sender {

        private final ReferenceTopic reference = new ReferenceTopic(backend, () -> now, kinds::add);
        private final List<Commit> sent = new ArrayList<>();
        private final Set<String> applied = new HashSet<>();
        private final RandomValues random;
        private final RandomCommits commits;
        private Supplier<Commit> shape;

        Sender(RandomValues random) {
            this.random = random;
            commits = new RandomCommits(random, reference.topic, 1, true, random.below(3) > 0);
            shape = commits::update;
        }

        /** Keeps a shape for several commits, because a fast script needs a topic that such commits have prepared. */
        Commit next() {
            if (!sent.isEmpty() && random.below(3) == 0) {
                shape = List.<Supplier<Commit>>of(
                                commits::commit,
                                commits::update,
                                commits::updateEntry,
                                commits::puts,
                                commits::queue,
                                commits::append,
                                () -> commits.inParts(commits.commit()),
                                () -> commits.inParts(commits.puts()))
                        .get(random.below(8));
            }
            Commit commit = !sent.isEmpty() && random.below(8) == 0 ? sent.get(random.below(sent.size())) : shape.get();
            sent.add(commit);
            return commit;
        }

        void compare(Commit commit, CompletionStage<CommitResult> reply) {
            CommitResult result = resultOf(reply);
            reference.compare(commit, result);
            if (result != null) {
                commits.learn(result);
            }
            if (result instanceof Committed committed
                    && committed.outcomes().stream().anyMatch(Objects::nonNull)) {
                applied.add(committed.head().epoch() + "-" + committed.head().revision() + " " + reference.topic);
            }
        }

        /** Also expires all overdue entries, because the scripts can expire one later than the reference does. */
        void compareEntries() {
            Selection all = Selection.first("", 1_000);
            assertThat(describe(answer(backend.read(reference.topic, all))))
                    .isEqualTo(describe(((Committed) reference.model.commit(commits.reading(all), now)).selected()));
        }

        void compareStoredData() {
            compareEntries();
            reference.compareHistory();
            if (broadcast) {
                assertThat(strings("ZRANGE", "outbox", "0", "-1")).containsAll(applied);
            }
        }
    }
}
