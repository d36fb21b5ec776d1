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
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/state/maps.md. {@link DocumentationTest} checks that both copies match. */
class MapExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final List<Object> shown = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void maps() {
        SyncMap<Long> accounts = service.map(Topic.of("accounts", Long.class));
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
        SyncMap<String> documents = service.map(Topic.of("documents", String.class));
        LockGrant grant = cluster.node(SyncLocks::using)
                .tryLock("report", Duration.ofSeconds(20))
                .orElseThrow();

        CommitOutcome<String> written =
                documents.commit(commit -> commit.fence(grant.fence()).put("report", "v2"));

        assertThat(written.isCommitted()).isTrue();
        assertThat(cluster.stored(documents)).containsEntry("report", "v2");
        grant.close();
    }

    @Test
    void leases() {
        SyncMap<String> instances = service.map(Topic.of("instances", String.class));

        instances.put("node-1", "10.0.0.1:8080", LeaseOptions.lease("node-1#1", Duration.ofSeconds(10)));
        List<Lease> gone = instances.keepAlive(List.of(new Lease("instances", "node-1", "node-1#1")));
        if (!gone.isEmpty()) {
            instances.put("node-1", "10.0.0.1:8080", LeaseOptions.lease("node-1#2", Duration.ofSeconds(10)));
        }

        assertThat(gone).isEmpty();
        assertThat(cluster.stored(instances)).containsOnlyKeys("node-1");
    }

    @Test
    void pages() {
        SyncMap<String> instances = service.map(Topic.of("instances", String.class));
        cluster.node().map(instances.topic()).put("eu/1", "10.0.0.1:8080");
        cluster.node().map(instances.topic()).put("us/1", "10.1.0.1:8080");

        MapPage<String> page = instances.read(Selection.first("eu/", 100));
        for (MapEntry<String> entry : page.entries()) {
            show(entry.key() + " = " + entry.value());
        }

        assertThat(shown).containsExactly("eu/1 = 10.0.0.1:8080");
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
        SyncMap<String> orders = service.map(Topic.of("orders", String.class));
        orders.put("earlier", "ordered");

        Subscription all = orders.onChange(changes -> changes.forEach(change -> show(change.key())));

        cluster.node().map(orders.topic()).put("later", "ordered");
        eventually().until(() -> shown.contains("later"));
        all.close();
        assertThat(shown).containsExactly("earlier", "later");
        assertThat(service.status().followedTopics()).isZero();
    }

    @Test
    void followingFromTheHeadSkipsEarlierChanges() {
        SyncMap<String> orders = service.map(Topic.of("orders", String.class));
        orders.put("earlier", "ordered");

        Version head = orders.read(Selection.none()).head();
        Subscription subscription =
                orders.follow(Scope.log(), head, changes -> changes.forEach(change -> show(change.key())));

        cluster.node().map(orders.topic()).put("later", "ordered");
        eventually().until(() -> shown.contains("later"));
        subscription.close();
        assertThat(shown).containsExactly("later");
    }

    @Test
    void replicas() {
        SyncMap<String> instances = service.map(Topic.of("instances", String.class));
        cluster.node().map(instances.topic()).put("node-1", "10.0.0.1:8080");

        try (MapReplica<String> replica = instances.replica()) {
            Optional<Versioned<String>> known = replica.get("node-1");
            known.ifPresent(instance -> show(instance.value()));
            show(replica.size() + " entries at " + replica.version());
        }

        assertThat(shown).hasSize(2).startsWith("10.0.0.1:8080");
    }

    private void show(Object value) {
        shown.add(value);
    }
}
