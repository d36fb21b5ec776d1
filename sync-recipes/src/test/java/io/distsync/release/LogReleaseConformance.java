package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change.Cause;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Store;
import io.distsync.release.Contents.LoggedChange;
import io.distsync.release.GroupCommands.Increment;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a published release and this build share a log with groups of commits and with a surplus. */
abstract class LogReleaseConformance extends TwoNodes {

    static final String GROUPED = "grouped:";

    private static final String SURPLUS_INDEX = "keys:{#surplus}";
    private static final Duration EXPIRY_RETENTION = Duration.ofSeconds(30);

    /** More than a node has connections to PostgreSQL, where only waiting commits form groups. */
    private static final int TOPICS = 16;

    /** The first two rounds create entries, which the fast scripts of Redis leave to the general script. */
    private static final int GROUPED_ROUNDS = 5;

    /** No store keeps a commit with this many additions beyond the retention. */
    private static final int SMALL_COMMIT = 64;

    LogReleaseConformance(Store.Kind mode) {
        super(mode);
    }

    /** Returns a number that rises whenever the node commits a group. */
    long groupsOf(Node writer) {
        return writer.redisGroups();
    }

    /** Returns whether changes have reached the node on the usual path of the mode, if it has a second one. */
    boolean hasUsedItsFeed(Node reader, String topic) {
        return true;
    }

    /** Returns the prefix of the keys in Redis. */
    String prefix() {
        return "";
    }

    /** Returns the bytes that the index of the store counts for the surplus of a topic. */
    long surplusBytes(String topic) {
        Object score = ((Servers) servers).redis().call("ZSCORE", prefix() + SURPLUS_INDEX, " " + topic);
        return score == null ? 0 : -Long.parseLong(score.toString());
    }

    /** Moves the times of a surplus into the past, so that the next sweep trims it. */
    void outdateSurplus(String topic) {
        ((Servers) servers).redis().call("HSET", prefix() + "kv:{" + topic + "}", "large", "1:1 ");
        ((Servers) servers).redis().call("ZADD", prefix() + SURPLUS_INDEX, "XX", "1", topic);
    }

    @ParameterizedTest
    @MethodSource("directions")
    void otherNodeReceivesAndContinuesGroupedCommits(Node writer, Node reader) {
        List<String> topics = IntStream.range(0, TOPICS)
                .mapToObj(i -> GROUPED + UUID.randomUUID())
                .toList();
        for (String topic : topics) {
            reader.increment(topic, 1);
            reader.follow(topic, reader.head(topic));
        }

        int rounds = commitGroups(writer, reader, topics);
        topics.forEach(topic -> reader.increment(topic, 1));

        for (String topic : topics) {
            List<LoggedChange> log = reader.log(topic);
            assertThat(log).hasSize(rounds + 2).isEqualTo(writer.log(topic));
            assertThat(reader.stored(topic).values().stream()
                            .mapToInt(Integer::parseInt)
                            .sum())
                    .isEqualTo(log.size());
            eventually()
                    .untilAsserted(
                            () -> assertThat(reader.deliveredChanges(topic)).isEqualTo(log.subList(1, log.size())));
        }
    }

    /** Returns the number of commits that each topic has received. */
    private int commitGroups(Node writer, Node reader, List<String> topics) {
        AtomicInteger rounds = new AtomicInteger();
        AtomicInteger grouped = new AtomicInteger();
        eventually("the commits form groups").until(() -> {
            long before = groupsOf(writer);
            writer.incrementTogether(increments(topics, rounds.incrementAndGet()));
            return grouped.addAndGet(groupsOf(writer) > before ? 1 : 0) >= GROUPED_ROUNDS
                    && topics.stream().allMatch(topic -> hasUsedItsFeed(reader, topic));
        });
        return rounds.get();
    }

    /** Updates a state, the entry at the head or an earlier entry, or puts an entry without a check. */
    private static List<Increment> increments(List<String> topics, int round) {
        List<String> keys = List.of("", "latest", "alternating-" + round % 2, "unchecked");
        List<Increment> increments = new ArrayList<>();
        for (String topic : topics) {
            String key = keys.get(increments.size() % keys.size());
            increments.add(new Increment(topic, key, !key.equals("unchecked")));
        }
        return increments;
    }

    @ParameterizedTest
    @MethodSource("directions")
    void otherNodeKeepsARecentExpiryBeyondTheRetention(Node expirer, Node trimmer) {
        within(EXPIRY_RETENTION, () -> {
            String withExpiry = UUID.randomUUID().toString();
            String withoutExpiry = UUID.randomUUID().toString();
            Version expiry = expireOn(expirer, trimmer, withExpiry);

            exceedRetention(trimmer, withExpiry);
            exceedRetention(trimmer, withoutExpiry);

            assertThat(expirer.log(withoutExpiry).get(0).version().revision()).isGreaterThan(expiry.revision());
            assertThat(expirer.log(withExpiry))
                    .filteredOn(change -> change.cause() == Cause.EXPIRED)
                    .extracting(LoggedChange::version)
                    .containsExactly(expiry);
        });
    }

    @Test
    void publishedNodeReadsAndContinuesALogWithKeptLargeCommits() {
        within(EXPIRY_RETENTION, () -> {
            String topic = UUID.randomUUID().toString();
            current.putLargeCommits(topic, 6);
            assertThat(published.log(topic).size()).isEqualTo(1_500);

            published.putLargeCommits(topic, 2);
            int kept = current.log(topic).size();
            current.putLargeCommits(topic, 2);

            assertThat(kept).isGreaterThanOrEqualTo(1_000);
            assertThat(published.log(topic)).hasSize(kept + 500).isEqualTo(current.log(topic));
        });
    }

    @ParameterizedTest
    @MethodSource("directions")
    void otherNodeKeepsCountsAndSweepsASurplus(Node importer, Node other) {
        within(EXPIRY_RETENTION, () -> {
            String topic = UUID.randomUUID().toString();
            importer.putLargeCommits(topic, 6);
            long bytesOfTwoCommits = surplusBytes(topic);
            assertThat(bytesOfTwoCommits).isPositive();

            exceedRetention(other, topic);

            assertThat(importer.log(topic).get(0).version().revision()).isOne();
            assertThat(surplusBytes(topic)).isBetween(bytesOfTwoCommits * 5 / 4, bytesOfTwoCommits * 9 / 4);

            sweepSurplusWithout(importer, topic);

            assertThat(importer.log(topic).size()).isBetween(1_000, 1_500);
        });
    }

    private void sweepSurplusWithout(Node paused, String topic) {
        long pid = paused.pid();
        processes.pause(pid);
        try {
            outdateSurplus(topic);
            eventually("the other node sweeps the surplus").until(() -> surplusBytes(topic) == 0);
        } finally {
            processes.resume(pid);
        }
    }

    /** Lets an entry expire while the other node cannot sweep, and returns the version of the expiry. */
    Version expireOn(Node expirer, Node other, String topic) {
        long pid = other.pid();
        processes.pause(pid);
        try {
            Version put = expirer.putExpiring(topic, "seat");
            return eventually().until(() -> expirer.head(topic), head -> head.isNewerThan(put));
        } finally {
            processes.resume(pid);
        }
    }

    private static void exceedRetention(Node node, String topic) {
        TopicOptions options = TopicOptions.defaults();
        Version head = node.head(topic);
        while (head.revision() < 2L * options.retention().changes()) {
            head = node.commit(topic, head.revision() + 1, head, SMALL_COMMIT, options);
        }
    }
}
