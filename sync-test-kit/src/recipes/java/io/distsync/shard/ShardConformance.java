package io.distsync.shard;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conformance suite of {@link SyncShards}. A subclass supplies the store. */
@Tag("shards")
public abstract class ShardConformance extends HandOverConformance {

    private static final ShardOptions SETTLING = OPTIONS.withSettleTime(MANUAL);

    @Test
    @DisplayName("H3: shares follow the weights, also after a weight changes")
    void weights() {
        Joined light = join(12);
        Joined heavy = join(12, OPTIONS.withWeight(3));
        awaitOwned(3, light);
        awaitOwned(9, heavy);

        heavy.group().setWeight(0);
        awaitOwned(12, light);
        light.awaitMembers(1);

        heavy.group().setWeight(1);
        awaitOwned(6, light, heavy);
    }

    @Test
    @DisplayName("H3: a member never exceeds its limit, even if shards then have no owner")
    void limit() {
        Joined limited = join(8, OPTIONS.withMaxShards(2));
        awaitOwned(2, limited);
        eventually().until(() -> limited.group().status().unowned() == 6);

        awaitOwned(6, join(8));

        assertThat(starts).hasSize(8);
    }

    @Test
    @DisplayName("H4: a rolling restart that starts each replacement first moves each shard once")
    void rollingRestartWithSurge() {
        List<Joined> members = balanced(3, 12, SETTLING);
        int before = starts.size();

        for (Joined old : members) {
            Joined replacement = join(12, SETTLING);
            replacement.awaitMembers(4);
            old.group().close();
            awaitOwned(4, replacement);
        }

        assertThat(starts).hasSize(before + 12);
    }

    @Test
    @DisplayName("H4: a member that returns within the restart delay receives its former shards")
    void rollingRestartInPlace() {
        ShardOptions options = SETTLING.withRestartDelay(MANUAL);
        List<Joined> members = balanced(3, 12, options);
        int before = starts.size();

        for (Joined old : members) {
            List<Integer> shards =
                    old.group().owned().stream().map(Shard::index).toList();
            old.group().close();
            Joined returned = old.node().join(12, options, NO_WORK);
            awaitOwned(4, returned);
            assertThat(returned.group().owned()).map(Shard::index).isEqualTo(shards);
        }

        assertThat(starts).hasSize(before + 12);
    }

    @Test
    @DisplayName("H4: a member with the name of a crashed member waits for that member's lease")
    void nameGrantsNothing() {
        Joined old = join(1, OPTIONS.withLease(MANUAL));
        old.awaitShard();
        old.node().connection.cut();

        Joined returned = new Node(builder -> builder.owner(old.node().name())).join(1, OPTIONS, NO_WORK);
        returned.awaitMembers(2);
        assertThat(returned.group().owns("key")).isFalse();

        crash(old);
        returned.awaitShard();
    }

    @Test
    @DisplayName("H5: observers and members with the weight 0 send no request")
    void observersSendNothing() {
        awaitOwned(4, join(4));
        VirtualTime time = new VirtualTime();
        Node passive = new Node(builder -> builder.time(time).scheduler(time));

        for (ShardView view : List.of(
                passive.shards.observe(groupName()),
                passive.join(4, OPTIONS.withWeight(0), NO_WORK).group())) {
            eventually().until(() -> view.owners().size() == 4);
            assertThat(time.pendingTasks()).isZero();
            view.close();
        }

        MemberConnection connection = passive.connection;
        assertThat(List.of(connection.commits(), connection.renewals(), connection.reads()))
                .containsOnly(0);
        assertThat(starts).hasSize(4);
    }

    @Test
    @DisplayName("H5: a spare member joins and leaves without a reassignment")
    void spareMemberMovesNothing() {
        Joined owner = join(1);
        Shard shard = owner.awaitShard();
        int before = distinctCommits();

        Joined spare = join(1);
        owner.awaitMembers(2);
        spare.group().close();
        owner.awaitMembers(1);

        assertThat(distinctCommits()).isEqualTo(before + 2);
        assertThat(shard.isActive()).isTrue();
    }

    @Test
    @DisplayName("H5: 1,000 shards on 8 members cost 8 renewals")
    void oneRenewalPerMember() {
        VirtualTime time = new VirtualTime();
        Node node = new Node(builder -> builder.time(time).scheduler(time));
        ShardOptions options = OPTIONS.withMaxShards(125);
        List<ShardGroup> members = Stream.generate(() -> node.shards.join(groupName(), 1_000, options, NO_WORK))
                .limit(8)
                .toList();
        eventually().until(() -> {
            time.advance(Duration.ofMillis(5));
            return members.stream().allMatch(member -> member.owned().size() == 125);
        });
        int before = node.connection.renewals();

        time.advance(options.lease().dividedBy(3));

        Duration renewed = options.lease().multipliedBy(3).dividedBy(4);
        eventually()
                .until(() -> members.stream()
                        .flatMap(member -> member.owned().stream())
                        .allMatch(shard -> shard.remaining().compareTo(renewed) > 0));
        assertThat(node.connection.renewals()).isEqualTo(before + 8);
    }

    @Test
    @DisplayName("H6: members and observers agree on the shard and the owner of a key")
    void nodesAgreeOnKeys() {
        Joined first = join(64, OPTIONS.withMaxShards(32));
        Joined second = join(64, OPTIONS.withMaxShards(32));
        awaitOwned(32, first, second);
        ShardView view = new Node().shards.observe(groupName());
        eventually().until(() -> view.owners().size() == 64);

        assertThat(first.group().shardOf("tenant-42")).isEqualTo(47);
        for (Shard shard : second.group().owned()) {
            String key = keyOf(shard.index(), 64);
            assertThat(view.owner(key))
                    .contains(new ShardOwner(shard.index(), second.node().name(), shard.token()));
            assertThat(second.group().owns(key)).isTrue();
            assertThat(first.group().owns(key)).isFalse();
        }
    }

    @Test
    @DisplayName("H9: three members that join within the settle time cause the fewest moves")
    void joinsShareOneReassignment() {
        Joined first = join(24, SETTLING);
        awaitOwned(24, first);

        settle(6, List.of(first, join(24, SETTLING), join(24, SETTLING), join(24, SETTLING)));

        assertThat(starts).hasSize(24 + 18);
    }

    @Test
    @DisplayName("H9: the crash of one of eight members costs one assignment and one acquisition for each survivor")
    void crashCostsEightCommits() {
        Joined victim = join(56, SETTLING.withLease(MANUAL));
        awaitOwned(56, victim);
        Node node = new Node();
        List<Joined> survivors =
                Stream.generate(() -> node.join(56, SETTLING, NO_WORK)).limit(7).toList();
        settle(7, Stream.concat(survivors.stream(), Stream.of(victim)).toList());
        int commitsBefore = node.connection.applied();
        int startsBefore = starts.size();

        crash(victim);

        awaitOwned(8, survivors.toArray(Joined[]::new));
        assertThat(node.connection.applied()).isEqualTo(commitsBefore + 8);
        assertThat(starts).hasSize(startsBefore + 7);
    }

    @Test
    @DisplayName("H12: every non-empty name denotes a group of its own")
    void names() {
        Node node = new Node();
        List<ShardGroup> groups = NAMES.stream()
                .map(name -> node.shards.join(nodes.unique(name), 1, OPTIONS.withFencedTopics(data()), NO_WORK))
                .toList();

        eventually().until(() -> groups.stream().allMatch(group -> group.owns("key")));

        assertThat(groups).allMatch(group -> node.write(group.owned().get(0)));
    }

    private List<Joined> balanced(int size, int count, ShardOptions options) {
        List<Joined> members =
                Stream.generate(() -> join(count, options)).limit(size).toList();
        settle(count / size, members);
        return members;
    }
}
