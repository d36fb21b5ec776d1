package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Lease;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/state/maps.md. {@link DocumentationTest} checks that both copies match. */
class MapExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final SyncMap<Long> accounts =
            service.map(Topic.of("accounts", Long.class).withInitial(() -> 0L));
    private final SyncMap<Long> onOtherNode = cluster.node().map(accounts.topic());
    private final List<Object> shown = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void maps() {
        accounts.put("alice", 100L);
        accounts.put("bob", 0L);
        accounts.update("bob", balance -> balance + 5);

        Map<String, Long> balances = accounts.updateAll(List.of("alice", "bob"), entries -> {
            long balance = entries.getOrDefault("alice", 0L);
            if (balance < 10) {
                throw new IllegalStateException("insufficient funds");
            }
            entries.put("alice", balance - 10);
            entries.merge("bob", 10L, Long::sum);
        });

        CommitOutcome<Long> bonus =
                accounts.commit(commit -> commit.expectExists("bob").add("bob", 10));

        assertThat(balances).isEqualTo(Map.of("alice", 90L, "bob", 15L));
        assertThat(bonus.isCommitted()).isTrue();
        assertThat(cluster.stored(accounts)).isEqualTo(Map.of("alice", 90L, "bob", 25L));
    }

    @Test
    void sequentialKeys() {
        SyncMap<String> queue = service.map(Topic.of("queue", String.class));

        LeaseOptions lease = LeaseOptions.lease("contender-1", Duration.ofSeconds(10));
        CommitOutcome<String> entered = queue.commit(
                commit -> commit.putSequential("waiting/", "me", lease).select(Selection.first("waiting/", 1)));
        if (entered instanceof CommitOutcome.Committed<String> committed) {
            String mine = committed.written().get(0).key();
            boolean first = committed.selected().entries().get(0).key().equals(mine);
            show(mine + (first ? " is first" : " waits"));
        }

        assertThat(shown).hasSize(1).first().asString().endsWith("is first");
        assertThat(cluster.stored(queue).values()).containsExactly("me");
    }

    @Test
    void fences() {
        LockGrant grant = cluster.node(SyncLocks::using)
                .tryLock("alice", Duration.ofSeconds(20))
                .orElseThrow();

        CommitOutcome<Long> written =
                accounts.commit(commit -> commit.fence(grant.fence()).put("alice", 50L));

        assertThat(written.isCommitted()).isTrue();
        assertThat(cluster.stored(accounts)).containsEntry("alice", 50L);
        grant.close();
    }

    @Test
    void leases() {
        SyncMap<String> instances = service.map(Topic.of("instances", String.class));

        instances.put("node-1", "10.0.0.1:8080", LeaseOptions.lease("node-1#1", Duration.ofSeconds(10)));

        // Repeat this every few seconds.
        List<Lease> gone = instances.keepAlive(List.of(new Lease("instances", "node-1", "node-1#1")));
        if (!gone.isEmpty()) {
            show("The entry has expired. Put it again with a new lease id.");
        }

        assertThat(gone).isEmpty();
        assertThat(cluster.stored(instances)).containsOnlyKeys("node-1");
    }

    @Test
    void nextPageStartsAfterTheLastKey() {
        onOtherNode.putAll(Map.of("eu/ann", 1L, "eu/bob", 2L, "eu/eve", 3L, "us/joe", 4L));

        MapPage<Long> page = accounts.read(Selection.first("eu/", 2));
        if (page.more()) {
            String lastKey = page.entries().get(page.entries().size() - 1).key();
            page = accounts.read(new Selection.Range("eu/", lastKey, 2, Selection.Order.ASCENDING));
        }

        assertThat(page.entries()).extracting(MapEntry::key).containsExactly("eu/eve");
    }

    @Test
    void followingAMap() {
        SyncMap<String> orders = service.map(Topic.of("orders", String.class));
        orders.put("1", "ordered");
        Version checkpoint = orders.put("1", "paid").version();
        cluster.node().map(orders.topic()).put("1", "shipped");

        Subscription following = orders.follow(Scope.log(), checkpoint, new MapListener<String>() {
            @Override
            public void onChanges(List<MapChange<String>> changes) {
                changes.forEach(
                        change -> show(change.key() + " " + change.versioned().value()));
            }

            @Override
            public void onReset(Version from, Version to) {
                show("reset, continuing after " + to);
            }
        });

        eventually().until(() -> shown.contains("1 shipped"));
        following.close();
        assertThat(shown).containsExactly("1 shipped");
    }

    @Test
    void onChangeDeliversTheEntriesAndThenTheChangesUntilItIsClosed() {
        accounts.put("earlier", 1L);

        Subscription subscription = accounts.onChange(changes -> {
            for (MapChange<Long> change : changes) {
                Versioned<Long> entry = change.versioned();
                show(change.key() + (entry.present() ? " has " + entry.value() : " was removed"));
            }
        });

        eventually().until(() -> !shown.isEmpty());
        onOtherNode.remove("earlier");
        eventually().until(() -> shown.size() > 1);
        subscription.close();
        assertThat(shown).containsExactly("earlier has 1", "earlier was removed");
        assertThat(service.status().followedTopics()).isZero();
    }

    @Test
    void followingFromTheHeadSkipsEarlierChanges() {
        accounts.put("earlier", 1L);

        Version head = accounts.read(Selection.none()).head();
        Subscription subscription =
                accounts.follow(Scope.log(), head, changes -> changes.forEach(change -> show(change.key())));

        onOtherNode.put("later", 2L);
        eventually().until(() -> shown.contains("later"));
        subscription.close();
        assertThat(shown).containsExactly("later");
    }

    @Test
    void replicaShowsTheEntriesOfAnotherNode() {
        onOtherNode.put("alice", 100L);

        MapReplica<Long> replica = accounts.replica();
        long balance = replica.get("alice").map(Versioned::value).orElse(0L);

        assertThat(balance).isEqualTo(100);
        assertThat(replica.get("bob")).isEmpty();
        replica.close();
    }

    private void show(Object value) {
        shown.add(value);
    }
}
