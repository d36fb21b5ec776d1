package io.distsync.shard;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.ServiceFixture;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/**
 * The nodes of a shard test. Each start of a shard is checked against all earlier owners of its keys, so every test
 * also verifies exclusive ownership and increasing tokens.
 */
public abstract class ShardTestBase extends RecipeConformance {

    /** No lease expires and no stop times out, unless a test sets a shorter time. */
    static final ShardOptions OPTIONS = ShardOptions.defaults()
            .withLease(Duration.ofDays(300))
            .withStopTimeout(Duration.ofDays(300))
            .withSettleTime(Duration.ZERO);

    /** A time that elapses only if a test moves a clock. */
    static final Duration MANUAL = Duration.ofMinutes(10);

    static final ShardListener NO_WORK = new ShardListener() {};

    final Queue<Shard> starts = new ConcurrentLinkedQueue<>();

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<MemberConnection> connections = new ArrayList<>();
    private final List<Blocker> blockers = new ArrayList<>();

    /** Creates the store for one test. It may contain topics of other tests. */
    protected abstract ServiceFixture createStore() throws Exception;

    @Override
    protected final ServiceFixture createFixture() throws Exception {
        ServiceFixture store = createStore();
        return new ServiceFixture() {
            @Override
            public SyncBackend connect() {
                MemberConnection connection = new MemberConnection(store.connect());
                connections.add(connection);
                return connection;
            }

            @Override
            public Map<ServiceFixture.Capability, String> missing() {
                return store.missing();
            }

            @Override
            public SyncService.Builder configure(SyncService.Builder builder) {
                return store.configure(builder);
            }

            @Override
            public void advance(Duration time) {
                store.advance(time);
            }

            @Override
            public void close() {
                store.close();
            }
        };
    }

    @AfterEach
    void verifyOwnership() {
        blockers.forEach(Blocker::open);
        connections.forEach(MemberConnection::heal);
        assertThat(violations).isEmpty();
    }

    String groupName() {
        return nodes.unique("tenants");
    }

    Topic<String> data() {
        return Topic.of(nodes.unique("data"), String.class);
    }

    static String keyOf(int shard, int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "key" + i)
                .filter(key -> SyncShards.shardOf(key, count) == shard)
                .findFirst()
                .orElseThrow();
    }

    Joined join(int count) {
        return join(count, OPTIONS, NO_WORK);
    }

    Joined join(int count, ShardOptions options) {
        return join(count, options, NO_WORK);
    }

    Joined join(int count, ShardOptions options, ShardListener listener) {
        return new Node().join(count, options, listener);
    }

    /** Waits until each member owns this many shards. */
    static void awaitOwned(int shards, Joined... members) {
        eventually()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertOwned(shards, List.of(members)));
    }

    /** Advances the members' clocks until each member owns this many shards. The members must have the weight 1. */
    static void settle(int shards, List<Joined> members) {
        members.forEach(member -> member.awaitMembers(members.size()));
        eventually().pollInSameThread().pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            Joined proposer = members.get(0);
            proposer.node().wakeAfter(MANUAL);
            proposer.group().setWeight(1); // Triggers a step, because timers ignore the jump of the clock.
            assertOwned(shards, members);
        });
    }

    static void assertOwned(int shards, List<Joined> members) {
        assertThat(members).extracting(member -> member.group().owned().size()).containsOnly(shards);
    }

    /** Cuts off a member whose lease is {@link #MANUAL}, and expires the lease. */
    void crash(Joined member) {
        member.node().connection.cut();
        member.node().wakeAfter(MANUAL);
        nodes.advance(MANUAL.plusSeconds(1));
    }

    int distinctCommits() {
        return connections.stream().mapToInt(MemberConnection::distinctCommits).sum();
    }

    private void verifyStart(Shard shard) {
        starts.add(shard);
        for (Shard other : starts) {
            if (other != shard && (other.index() == shard.index() || other.count() != shard.count())) {
                boolean conflicts = other.isValid() || other.token().compareTo(shard.token()) >= 0;
                if (conflicts && shard.isValid()) {
                    violations.add(shard + " conflicts with " + other);
                }
            }
        }
    }

    record Joined(Node node, ShardGroup group, Queue<StopReason> stops) {

        void awaitMembers(int count) {
            eventually()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> group.status().members() == count);
        }

        Shard awaitShard() {
            return eventually()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(group::owned, owned -> !owned.isEmpty())
                    .get(0);
        }
    }

    final class Node extends RecipeNodes.Node {

        final MemberConnection connection = connections.get(connections.size() - 1);
        final SyncShards shards;

        Node() {
            this(builder -> builder);
        }

        Node(UnaryOperator<SyncShards.Builder> settings) {
            super(nodes);
            shards = settings.apply(SyncShards.builder(service()).owner(name()).time(time()))
                    .build();
        }

        Joined join(int count, ShardOptions options, ShardListener listener) {
            Queue<StopReason> stops = new ConcurrentLinkedQueue<>();
            ShardGroup group = shards.join(groupName(), count, options, new ShardListener() {
                @Override
                public void started(Shard shard) throws Exception {
                    verifyStart(shard);
                    listener.started(shard);
                }

                @Override
                public void run(Shard shard) throws Exception {
                    listener.run(shard);
                }

                @Override
                public void stopped(Shard shard, StopReason reason) throws Exception {
                    stops.add(reason);
                    listener.stopped(shard, reason);
                }
            });
            return new Joined(this, group, stops);
        }

        /** Returns whether the data topic accepts a commit with the shard's fences. */
        boolean write(Shard shard) {
            return service()
                    .map(data())
                    .commit(commit -> shard.fence(commit).put("key", name()))
                    .isCommitted();
        }

        SyncMap<StoredGroupEntry> entries() {
            return service()
                    .map(Topic.of("shards:" + groupName(), StoredGroupEntry.class)
                            .withIdleExpiry(Duration.ofHours(1)));
        }

        @Override
        protected void closeRecipe() {
            shards.close();
        }
    }

    /** A listener whose first {@code stopped} call hangs, and ignores interrupts, until the test opens it. */
    final class Blocker implements ShardListener {

        private final CompletableFuture<Shard> blocked = new CompletableFuture<>();
        private final CompletableFuture<Void> opened = new CompletableFuture<>();

        Blocker() {
            blockers.add(this);
        }

        @Override
        public void stopped(Shard shard, StopReason reason) {
            block(shard);
        }

        void block(Shard shard) {
            if (blocked.complete(shard)) {
                opened.join();
            }
        }

        Shard awaitBlocked() {
            eventually().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(blocked::isDone);
            return blocked.join();
        }

        void open() {
            opened.complete(null);
        }
    }
}
