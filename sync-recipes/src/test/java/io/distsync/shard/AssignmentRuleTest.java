package io.distsync.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.codec.Codec;
import io.distsync.lease.FencingToken;
import io.distsync.shard.AssignmentRule.Proposal;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SlowTest
class AssignmentRuleTest {

    /** The expected values come from the reference implementation of xxHash. */
    @ParameterizedTest
    @CsvSource({
        "'', 6, 25, 6921",
        "a, 6, 22, 1158",
        "tenant-42, 6, 47, 3279",
        "M\u00fcller \ud83d\ude00, 4, 53, 7093",
        "123e4567-e89b-12d3-a456-426614174000, 1, 63, 5535"
    })
    @DisplayName("H6: the shard of a key matches the golden values")
    void goldenValues(String key, int of7, int of64, int of10000) {
        assertThat(IntStream.of(7, 64, 10_000).map(count -> SyncShards.shardOf(key, count)))
                .containsExactly(of7, of64, of10000);
    }

    @Test
    @DisplayName("H3: each share differs from the proportional share by less than one shard, after the fewest moves")
    void sharesAreProportionalAndMovesAreMinimal() {
        RandomTrials.run(200, random -> {
            int count = random.between(1, 100);
            Supplier<ShardMember> member = () -> member(count, random.between(1, 9));
            Assignment before = converge(Assignment.NONE, members(random, member));
            Map<String, ShardMember> members = members(random, member);

            Assignment filled = step(before, members);
            Assignment after = converge(before, members);

            double weight =
                    members.values().stream().mapToInt(ShardMember::weight).sum();
            int deficits = 0;
            int keepable = 0;
            for (Map.Entry<String, ShardMember> each : members.entrySet()) {
                double share = count * each.getValue().weight() / weight;
                assertThat(Math.abs(after.shardsOf(each.getKey()).size() - share))
                        .isLessThan(1);
                int had = before.shardsOf(each.getKey()).size();
                deficits += Math.max(0, (int) share - had);
                keepable += Math.min(had, (int) Math.ceil(share));
            }
            assertThat(moves(Assignment.NONE, after)).isEqualTo(count);
            assertThat(moves(before, filled) + moves(filled, after)).isEqualTo(Math.max(deficits, count - keepable));
        });
    }

    @Test
    void limitsLeaveShardsUnassignedOnlyIfAllMembersAreFull() {
        RandomTrials.run(200, random -> {
            Supplier<ShardMember> member =
                    () -> new ShardMember("", 50, random.between(1, 1_000), random.between(1, 30));
            Map<String, ShardMember> members = members(random, member);

            Assignment result = converge(converge(Assignment.NONE, members(random, member)), members);

            members.forEach((id, each) -> assertThat(result.shardsOf(id)).hasSizeLessThanOrEqualTo(each.maxShards()));
            int capacity =
                    members.values().stream().mapToInt(ShardMember::maxShards).sum();
            assertThat(moves(Assignment.NONE, result)).isEqualTo(Math.min(50, capacity));
        });
    }

    @Test
    @DisplayName("H3: with 100 members and 10,000 keys, no member has more than 1.4 times the mean")
    void keysSpreadEvenly() {
        Map<String, ShardMember> members =
                IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "m" + i, i -> member(1_000, 1)));
        int[] keys = new int[1_000];
        IntStream.range(0, 10_000).forEach(i -> keys[SyncShards.shardOf("tenant-" + i, 1_000)]++);

        assertThat(converge(Assignment.NONE, members).shards().values())
                .hasSize(100)
                .allSatisfy(shards -> {
                    assertThat(shards).hasSize(10);
                    assertThat(shards.stream().mapToInt(shard -> keys[shard]).sum())
                            .isLessThanOrEqualTo(140);
                });
    }

    @Test
    void laterJoinsDoNotPostponeTheProposal() {
        GroupState state = new GroupState();
        Version version = new Version(1, 1, 0);
        state.apply(
                "assignment",
                StoredGroupEntry.ofAssignment(new Assignment(3, Map.of("a", List.of(0, 1, 2))), null),
                version);
        state.apply("member/a", StoredGroupEntry.ofMember(member(3, 1)), version);
        ProposalSchedule schedule =
                new ProposalSchedule(ShardOptions.defaults().withRestartDelay(Duration.ofSeconds(9)));
        long second = Duration.ofSeconds(1).toNanos();
        assertThat(schedule.remaining(state, "a", 0)).isNull();

        state.apply("member/b", StoredGroupEntry.ofMember(member(3, 1)), version);
        assertThat(schedule.remaining(state, "a", second)).hasSeconds(3);
        state.apply("member/c", StoredGroupEntry.ofMember(member(3, 1)), version);

        assertThat(schedule.remaining(state, "a", 3 * second)).hasSeconds(1);
        assertThat(schedule.remaining(state, "b", 4 * second)).isEqualTo(ProposalSchedule.STAGGER);
        assertThat(schedule.remaining(state, "a", 5 * second)).isZero();
    }

    @Test
    void storedFormatIsStable() {
        StoredGroupEntry all = new StoredGroupEntry(
                member(2, 3), "id", new Assignment(2, Map.of("id", List.of(1))), new FencingToken(4, 5));
        String json = """
                {"member": {"name": "", "count": 2, "weight": 3, "maxShards": 10000}, "claimant": "id",
                 "assignment": {"count": 2, "shards": {"id": [1]}}, "generation": {"epoch": 4, "revision": 5}}""";

        assertThat(Codec.json().format(StoredGroupEntry.class).decode(json.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(all);
    }

    private static ShardMember member(int count, int weight) {
        return new ShardMember("", count, weight, SyncShards.MAX_SHARDS);
    }

    private static Map<String, ShardMember> members(RandomValues random, Supplier<ShardMember> member) {
        Map<String, ShardMember> members = new HashMap<>();
        random.list(1, 10, member).forEach(each -> members.put("m" + random.between(0, 9), each));
        return members;
    }

    private static Assignment step(Assignment current, Map<String, ShardMember> members) {
        Proposal proposal = AssignmentRule.next(current, members);
        return proposal == null ? current : proposal.assignment();
    }

    private static Assignment converge(Assignment current, Map<String, ShardMember> members) {
        Assignment result = step(step(current, members), members);
        assertThat(AssignmentRule.next(result, members)).as("third proposal").isNull();
        return result;
    }

    private static long moves(Assignment from, Assignment to) {
        return to.shards().keySet().stream()
                .flatMap(id -> to.shardsOf(id).stream()
                        .filter(shard -> !from.shardsOf(id).contains(shard)))
                .count();
    }
}
