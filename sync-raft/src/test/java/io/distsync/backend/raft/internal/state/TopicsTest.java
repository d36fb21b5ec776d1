package io.distsync.backend.raft.internal.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TopicsTest {

    private static final List<String> NAMES = List.of("first", "second");
    private static final List<String> KEYS = List.of("", "a", "b", "\ud800");
    private static final Command.Write LEASED = new Command.Write(Commit.of(
            "first",
            new RequestId(1, 2),
            Version.ABSENT,
            List.of(Check.absent("a"), Check.fence("f", new Version(1, 2, 3))),
            List.of(Mutation.add("a", 1, LeaseRule.set("id", Duration.ofSeconds(5))))));

    private static final Command.Load LOADED = new Command.Load(new TopicPart(
            "first",
            0,
            true,
            TopicOptions.defaults(),
            new Version(5, 3, 7),
            List.of(),
            List.of(),
            List.of("b"),
            Map.of()));

    @Test
    @DisplayName(
            "A4: a member that reads and restores snapshots has the same results and state as one that only applies")
    void snapshotsAndReadsChangeNothing() {
        RandomTrials.run(20, random -> {
            Topics plain = new Topics(StateSnapshot.EMPTY);
            Topics restored = new Topics(StateSnapshot.EMPTY);
            List<Command<?>> earlier = new ArrayList<>();
            long now = 0;
            for (int index = 0; index < 100; index++) {
                now += pick(random, List.of(0, 1, 1, 300, 300, 40_000));
                Command<?> command =
                        index > 0 && random.between(0, 4) == 0 ? pick(random, earlier) : command(random, plain, index);
                earlier.add(command);
                assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);

                Topics.Effects expected = plain.apply(1, index, entry(now, command));
                Topics.Effects actual = restored.apply(1, index, entry(now, command));

                assertThat(comparableResult(actual)).isEqualTo(comparableResult(expected));
                assertThat(restored.bytes()).isEqualTo(plain.bytes());
                assertThat(actual.published()).isEqualTo(expected.published());
                restored.peek(pick(random, NAMES), Selection.first("", 10), now + 500);
                if (random.between(0, 9) == 0) {
                    restored = new Topics(StateSnapshot.readFrom(new ByteArrayInputStream(bytes(restored))));
                }
            }
            assertThat(bytes(restored)).isEqualTo(bytes(plain));
        });
    }

    @Test
    void snapshotAfterAPurgeHasNoOldValueAndRestoresTheSameState() throws IOException {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        Mutation put = Mutation.put("a", Payload.ofBytes("secret".getBytes(ISO_8859_1)));
        Command<?> write =
                new Command.Write(Commit.of("cart", new RequestId(1, 1), Version.ABSENT, List.of(), List.of(put)));
        Command<?> delete = new Command.Write(
                Commit.of("cart", new RequestId(1, 2), Version.ABSENT, List.of(), List.of(Mutation.delete("a"))));
        topics.apply(1, 1, entry(0, write));
        topics.apply(1, 2, entry(0, delete));
        assertThat(new String(bytes(topics), ISO_8859_1)).contains("secret");

        topics.apply(
                1, 3, entry(0, new Command.Purge("cart", topics.entries("cart").head(), 500)));

        assertThat(new String(bytes(topics), ISO_8859_1)).doesNotContain("secret");
        Topics restored = new Topics(StateSnapshot.readFrom(new ByteArrayInputStream(bytes(topics))));
        assertThat(restored.bytes()).isEqualTo(topics.bytes());
        assertThat(restored.dueSweep(500)).isPresent().isEqualTo(topics.dueSweep(500));
        assertThat(restored.apply(1, 4, entry(0, write))).isEqualTo(topics.apply(1, 4, entry(0, write)));
    }

    @Test
    void proposalHasNoEffectInAnotherTerm() {
        Topics topics = new Topics(StateSnapshot.EMPTY);

        assertThat(topics.apply(2, 1, entry(1_000, LEASED)).proposal()).isEqualTo(RequestId.NONE);
        assertThat(topics.size()).isZero();
        assertThat(topics.logMillis()).isZero();
    }

    @Test
    void leaderLogsItsTimeOnlyWhileSomethingDependsOnIt() {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        topics.apply(1, 1, entry(0, LEASED));

        assertThat(topics.dueSweep(999)).isEmpty();
        assertThat(topics.dueSweep(1_000)).contains(new Command.Sweep(List.of()));
        topics.apply(1, 2, entry(5_000, topics.dueSweep(5_000).orElseThrow()));
        assertThat(topics.dueSweep(1_000_000)).isEmpty();
    }

    @Test
    void readOfAMarkedTopicGoesThroughTheLog() {
        Topics topics = new Topics(new StateSnapshot(1, 0, 0, List.of(), Map.of("first", 0L), List.of()));

        assertThat(topics.peek("first", Selection.none(), 0)).isEmpty();
        assertThat(topics.peek("second", Selection.none(), 0)).isPresent();
    }

    /** Existing directories and running members depend on these bytes. */
    @Test
    void storedFormatsDoNotChange() {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        topics.apply(1, 1, entry(7, LEASED));

        assertThat(List.of(
                        HexFormat.of().formatHex(entry(7, LEASED).encode()),
                        topics.snapshot().digest().hash()))
                .containsExactly(
                        "0107e80701010101335705666972737401020000000256016100000046016601"
                                + "020301410161015302696488274ee8070001ffffffffffffffff7f00",
                        "5b1bfb8b6d1f9928604ad8816f232030");
    }

    @Test
    void secondFormatDoesNotChange() {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        topics.apply(1, 1, entry(7, LEASED));
        topics.apply(1, 2, entry(7, new Command.OpenEpoch()));

        assertThat(Stream.of(
                                new Command.OpenEpoch(),
                                new Command.Reject("x"),
                                new Command.Trim(List.of("x")),
                                new Command.Digest(),
                                new Command.RaiseEpoch(9),
                                new Command.Purge("x", new Version(1, 2, 3), 4),
                                LOADED)
                        .map(command -> HexFormat.of().formatHex(CommandCodec.encode(command))))
                .containsExactly(
                        "45",
                        "580178",
                        "54010178",
                        "44",
                        "4d09",
                        "55017801020304",
                        "500566697273740001e8070001ffffffffffffffff7f05030700000101620000");
        assertThat(HexFormat.of().formatHex(bytes(topics))).startsWith("020207000102e907");
    }

    @Test
    void newEpochExceedsAllStoredOnesEvenIfTheWallClockStandsStill() {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        topics.apply(1, 1, entry(0, LEASED));

        assertThat(topics.apply(1, 2, entry(0, new Command.OpenEpoch())).results())
                .containsExactly(1_001L);
        assertThat(topics.apply(1, 3, entry(0, new Command.OpenEpoch())).results())
                .containsExactly(1_002L);
        topics.apply(1, 4, entry(5_000, new Command.Sweep(NAMES)));
        assertThat(topics.entries("first").head().epoch()).isEqualTo(1_002);
    }

    @Test
    void loadedTopicContinuesInTheSameEpochAfterASnapshot() {
        Topics topics = new Topics(StateSnapshot.EMPTY);
        topics.apply(1, 1, entry(0, new Command.Write(commit(Version.ABSENT, Check.exists("a")))));
        topics.apply(1, 2, entry(0, LOADED));
        Topics restored = new Topics(StateSnapshot.readFrom(new ByteArrayInputStream(bytes(topics))));

        for (Topics member : List.of(topics, restored)) {
            member.apply(1, 3, entry(0, new Command.Write(commit(LOADED.part().head()))));
            assertThat(member.entries("first").head().epoch()).isEqualTo(6);
        }
        assertThat(restored.lineage()).isEqualTo(topics.lineage());
    }

    @Test
    void loadedTopicAcceptsCommitsAfterAnotherTopicWasDropped() {
        Topics topics = new Topics(new StateSnapshot(1, 0, 900, List.of(), Map.of(), List.of()));
        topics.apply(1, 2, entry(0, LOADED));

        assertThat(topics.apply(
                                1,
                                3,
                                entry(0, new Command.Write(commit(LOADED.part().head()))))
                        .results())
                .singleElement()
                .isInstanceOfSatisfying(
                        CommitResult.Committed.class,
                        result -> assertThat(result.head().epoch()).isEqualTo(901));
    }

    private static Commit commit(Version known, Check... checks) {
        return Commit.of("first", new RequestId(1, 1), known, List.of(checks), List.of(Mutation.add("a", 1)));
    }

    private static Object comparableResult(Topics.Effects effects) {
        Object result = effects.results().get(0);
        return result instanceof RejectedException ? result.toString() : result;
    }

    private static Command<?> command(RandomValues random, Topics topics, int sequence) {
        String topic = pick(random, NAMES);
        String key = pick(random, KEYS);
        return switch (random.between(0, 6)) {
            case 3 -> new Command.Load(part(random, topics, topic));
            case 0, 1 -> new Command.Sweep(NAMES);
            case 2 ->
                pick(
                        random,
                        List.<Command<?>>of(
                                new Command.Renew(List.of(new Lease(topic, key, "id"))),
                                new Command.Read(topic, Selection.last("", 2)),
                                new Command.OpenEpoch(),
                                new Command.RaiseEpoch(random.between(0, 3_000)),
                                new Command.Reject("full"),
                                new Command.Trim(NAMES),
                                new Command.Digest()));
            default -> {
                List<Mutation> mutations =
                        new ArrayList<>(Collections.nCopies(pick(random, List.of(1, 1, 100)), mutation(random)));
                mutations.add(mutation(random));
                Check check = topic.equals("first")
                        ? Check.fence(key, new Version(1, random.between(0, 5), 1))
                        : Check.exists(key);
                var options = new TopicOptions(
                        new TopicOptions.Retention(256, random.between(0, 500)), topic.equals("first"), 1_000);
                yield new Command.Write(new Commit(
                        topic,
                        new RequestId(1, sequence),
                        topics.entries(topic).head(),
                        pick(random, List.of(List.<Check>of(), List.of(check))),
                        mutations,
                        Selection.keys(KEYS),
                        options,
                        Collections.nCopies(mutations.size(), Map.of("x", "1", "y", key))));
            }
        };
    }

    /** Returns a part that may repeat, continue or skip. Its entry need not match its log. */
    private static TopicPart part(RandomValues random, Topics topics, String topic) {
        Version head = topics.entries(topic).head();
        Version position = head.revision() > 0 ? head : new Version(pick(random, List.of(5, 2_000)), 3, 7);
        Version next = new Version(position.epoch(), position.revision() + 1, 8);
        Payload payload = Payload.ofBytes(new byte[] {'1'});
        String key = pick(random, KEYS);
        var change = new Change(
                next, position.link(), key, Version.ABSENT, payload, Change.Cause.WRITE, new RequestId(1, 1), 0, 1);
        return new TopicPart(
                topic,
                random.between(0, 1),
                random.between(0, 1) == 0,
                new TopicOptions(new TopicOptions.Retention(256, 0), true, 1_000),
                position,
                pick(random, List.of(List.<Change>of(), List.of(change))),
                List.of(new Entry(pick(random, KEYS), payload, next, null)),
                List.of(pick(random, KEYS)),
                pick(random, List.of(Map.<String, Version>of(), Map.of(key, position))));
    }

    private static Mutation mutation(RandomValues random) {
        String key = pick(random, KEYS);
        LeaseRule lease =
                pick(random, List.of(LeaseRule.none(), LeaseRule.keep(), LeaseRule.set("id", Duration.ofMillis(700))));
        Payload payload = Payload.ofBytes(new byte[] {(byte) random.between('0', '<')});
        return pick(
                random,
                List.of(
                        Mutation.put(key, payload, lease),
                        Mutation.putSequential(key, payload, lease),
                        Mutation.add(key, -1, lease),
                        Mutation.delete(key)));
    }

    private static <T> T pick(RandomValues random, List<T> values) {
        return values.get(random.below(values.size()));
    }

    private static LogRecord entry(long now, Command<?> command) {
        return new LogRecord(now, 1_000, new Proposal(1, new RequestId(1, 1), List.of(CommandCodec.encode(command))));
    }

    private static byte[] bytes(Topics topics) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        topics.snapshot().writeTo(bytes);
        return bytes.toByteArray();
    }
}
