package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.counter.LeasedCounter;
import io.distsync.counter.SyncCounters;
import io.distsync.election.ElectionStatus;
import io.distsync.election.ElectionView;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.error.NotAppliedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.Accounts;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.JobCounts;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardView;
import io.distsync.shard.SyncShards;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The conformance suite for the first read of each recipe's view. One node writes. Another node then opens the view, and
 * receives no reply until its first read is waiting.
 */
@Tag("first-reads")
public abstract class FirstReadConformance extends RecipeConformance {

    private static final LeadershipListener IDLE = new LeadershipListener() {
        @Override
        public void elected(LeaderTerm term) {}

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {}
    };

    private final CompletableFuture<Void> replies = new CompletableFuture<>();
    private SyncService writer;
    private SyncService reader;
    private String name;

    @BeforeEach
    void openNodes() {
        name = nodes.unique("first");
        writer = new Node().service();
        // A call that waits by mistake outlasts the test.
        reader = SyncService.builder(new HeldReplies(new Node().service().backend()))
                .timeout(Duration.ofHours(1))
                .build();
    }

    @AfterEach
    void closeReader() {
        replies.complete(null);
        reader.close();
    }

    @Test
    @DisplayName("F28: the first lookup and the first choice of a balancer find a registered instance")
    void registry() {
        try (SyncRegistry there = SyncRegistry.using(writer);
                SyncRegistry here = SyncRegistry.using(reader)) {
            ServiceInstance instance =
                    there.register(ServiceInstance.of(name, "127.0.0.1", 80)).instance();
            ServiceView view = here.instances(name);
            view.onChange((before, after) -> {}).close();
            assertThat(view.isLoaded()).isFalse();

            assertFirstReads(
                    instance,
                    List.of(
                            () -> view.all().get(0),
                            () -> view.find(instance.id()).orElseThrow(),
                            () -> view.matching(any -> true).get(0),
                            () -> List.copyOf(here.instances(List.of(name, name + "-empty"))
                                            .values())
                                    .get(0)
                                    .all()
                                    .get(0),
                            () -> Balancer.of(view::available, LoadBalancer.weightedRoundRobin())
                                    .call(chosen -> chosen),
                            () -> view.whenCurrent().join().all().get(0)));
        }
    }

    @Test
    @DisplayName("F28: the first read of an election finds the leader, and its status does not wait")
    void election() {
        try (SyncElections there = SyncElections.builder(writer).owner("there").build();
                SyncElections here = SyncElections.using(reader)) {
            eventually().until(there.join(name, IDLE)::isLeader);
            ElectionView view = here.observe(name);
            here.join(name, IDLE);
            assertThat(here.status()).containsExactly(new ElectionStatus(name, null, null));
            assertThat(view.whenLoaded()).isNotDone();

            assertFirstReads(
                    "there",
                    List.of(
                            () -> view.leader().orElseThrow().owner(),
                            () -> view.whenLoaded()
                                    .join()
                                    .leader()
                                    .orElseThrow()
                                    .owner()));
        }
    }

    @Test
    @DisplayName("F28: the first query of an observer, a member and a route finds the owner of a shard")
    void shards() {
        try (SyncShards there = SyncShards.builder(writer).owner("there").build();
                SyncShards here = SyncShards.using(reader)) {
            ShardGroup owner = there.join(name, 1);
            eventually().until(() -> owner.owns("key"));
            ShardView view = here.observe(name);
            ShardGroup member = here.join(name, 1, ShardOptions.defaults().withWeight(0), new ShardListener() {});
            List<ServiceInstance> instances =
                    List.of(ServiceInstance.of(name, "127.0.0.1", 80).withId("there"));
            assertThat(here.status()).hasSize(2);
            assertThat(member.whenLoaded()).isNotDone();

            assertFirstReads(
                    "there",
                    List.of(
                            () -> view.owners().get(0).name(),
                            () -> member.owner("key").orElseThrow().name(),
                            () -> Balancer.of(() -> instances, view.loadBalancer())
                                    .call("key", ServiceInstance::id),
                            () -> member.whenLoaded().join().owners().get(0).name()));
        }
    }

    @Test
    @DisplayName("F28: the first total of a leased counter includes the other nodes, and adding does not wait")
    void leasedCounter() {
        try (SyncCounters there =
                        SyncCounters.builder(writer).interval(Duration.ZERO).build();
                SyncCounters witness = SyncCounters.using(writer);
                SyncCounters here = SyncCounters.using(reader)) {
            there.leased(name).add("key", 2);
            eventually().until(() -> witness.leased(name).total() == 2);
            LeasedCounter counter = here.leased(name);
            counter.add("key", 1);
            assertThat(counter.whenLoaded()).isNotDone();

            assertFirstReads(
                    3L,
                    List.of(
                            counter::total,
                            () -> counter.total("key"),
                            () -> counter.whenLoaded().join().total()));
        }
    }

    @Test
    @DisplayName("F28: the first read of a watched configuration has the stored version, and its binder does not wait")
    void configuration() {
        try (SyncConfig there = SyncConfig.builder(writer, name).build();
                SyncConfig here = SyncConfig.builder(reader, name).build()) {
            there.write(ConfigChange.of("default", 0).set("limit", "7"));
            CompletableFuture<Supplier<Long>> self = new CompletableFuture<>();
            LiveConfig<Long> live = here.watch(
                    ConfigSnapshot.empty(List.of()),
                    snapshot -> self.getNow(() -> 0L).get()
                            + snapshot.document("default").version());
            self.complete(live);
            live.onChange(version -> {}).close();
            assertThat(live.whenLoaded()).isNotDone();

            assertFirstReads(1L, List.of(live, () -> live.whenLoaded().join().get()));
        }
    }

    @Test
    @DisplayName(
            "F28: the first read of a read model in memory has all stored events, and a projection's status does not wait")
    void readModel() {
        try (SyncElections elections = SyncElections.using(reader);
                var there = EventStore.open(writer, name, Accounts.TYPES);
                var here = EventStore.open(reader, name, Accounts.TYPES)) {
            Accounts.fill(there, "account", 1_100);
            CompletableFuture<Supplier<Long>> self = new CompletableFuture<>();
            MemoryReadModel<Accounts.Event, Long> count =
                    MemoryReadModel.of(() -> 0L, (state, event) -> self.join().get() + 1);
            self.complete(count::state);
            Projection projection = here.projection("count", count);
            assertThatThrownBy(count::state).as("before the start").isInstanceOf(NotAppliedException.class);
            projection.start(elections);
            assertThat(here.projection("sum", Accounts.sum(reader, name, Accounts.Event::amount))
                            .start(elections)
                            .status()
                            .owner())
                    .isNull();
            assertThat(count.whenLoaded()).isNotDone();

            assertFirstReads(
                    1_100L,
                    List.of(count::state, () -> count.whenLoaded().join().state()));
        }
    }

    @Test
    @DisplayName("F28: a read does not wait for a projection that has failed, and a new node can skip the failed event")
    void failedProjection() {
        replies.complete(null);
        try (SyncElections elections = SyncElections.using(writer);
                var there = EventStore.open(writer, name, Accounts.TYPES);
                var here = EventStore.open(reader, name, Accounts.TYPES)) {
            Version end = there.append("account", Expected.any(), Accounts.booked(0, 1))
                    .position();
            MemoryReadModel<Accounts.Event, Long> model = MemoryReadModel.of(
                    () -> 0L, (state, event) -> 1 / event.data().amount());
            here.projection("memory", model, FailurePolicy.STOP, Duration.ZERO).start(elections);
            assertThat(model.state()).isZero();

            Projection owner = there.projection(
                            "sum",
                            Accounts.sum(writer, name, event -> 1 / event.amount()),
                            FailurePolicy.STOP,
                            Duration.ZERO)
                    .start(elections);
            eventually().until(() -> owner.status().state() == ProjectionStatus.State.FAILED);
            here.projection("sum", Accounts.sum(reader, name, Accounts.Event::amount))
                    .skip();
            assertThat(owner.whenProcessed(end)).succeedsWithin(BOUND);
        }
    }

    @Test
    @DisplayName("F28: the future of a handle on an entry completes only after the first load")
    void entryHandle() {
        Topic<String> topic = Topic.of(name, String.class);
        writer.map(topic).put("key", "stored");

        CompletableFuture<DistributedSync<String>> opening = reader.map(topic).syncAsync("key");

        assertThat(opening).isNotDone();
        assertFirstReads("stored", List.of(() -> opening.join().get()));
    }

    @Test
    @DisplayName("F71: waitUntil does not take the initial value for the state of a view that has not loaded")
    void waitUntil() throws InterruptedException {
        DistributedSync<String> handle =
                reader.sync(Topic.of(name, String.class).withInitial(() -> "idle"));

        assertThat(handle.waitUntil("idle"::equals, Duration.ofMillis(1))).isFalse();
        replies.complete(null);
        assertThat(handle.waitUntil("idle"::equals, BOUND)).isTrue();
    }

    @Test
    @DisplayName("F31: a new listener of a state receives each change after its registration")
    void stateListener() {
        Topic<String> topic = Topic.of(name, String.class);
        assertReceivesLaterChanges(
                received -> reader.sync(topic).onChange(state -> received.add(state.value())),
                value -> writer.send(topic, value));
    }

    @Test
    @DisplayName("F31: a new listener of a replica receives each change after its registration")
    void replicaListener() {
        Topic<String> topic = Topic.of(name, String.class);
        assertReceivesLaterChanges(
                received -> reader.map(topic)
                        .replica()
                        .onChange(changes -> changes.forEach(
                                change -> received.add(change.versioned().value()))),
                value -> writer.map(topic).put("key", value));
    }

    @Test
    @DisplayName("F28: closing a recipe ends the first read of its view")
    void closing() {
        List<CompletableFuture<?>> reads;
        try (SyncRegistry registry = SyncRegistry.using(reader);
                SyncElections elections = SyncElections.using(reader);
                SyncShards shards = SyncShards.using(reader);
                SyncCounters counters = SyncCounters.using(reader);
                SyncConfig config = SyncConfig.builder(reader, name).build()) {
            reads = List.of(
                    start(registry.instances(name)::all),
                    start(elections.observe(name)::leader),
                    start(shards.observe(name)::owners),
                    start(counters.leased(name)::total),
                    start(config.watch(ConfigSnapshot.empty(List.of()), snapshot -> snapshot)));
            assertThat(reads).noneMatch(CompletableFuture::isDone);
        }
        assertThat(reads)
                .allSatisfy(read -> assertThat(read)
                        .failsWithin(BOUND)
                        .withThrowableThat()
                        .withCauseInstanceOf(ServiceClosedException.class));
    }

    @Test
    @DisplayName("F73: a read that cannot wait for the first load fails as transient, and succeeds after the load")
    void readThatCannotWait() {
        Topic<String> topic = Topic.of(name, String.class).withInitial(() -> "free");
        writer.map(topic).putAll(Map.of("", "blocked", "token", "revoked"));
        DistributedSync<String> handle = reader.sync(topic);
        MapReplica<String> replica = reader.map(topic).replica();
        try (SyncRegistry registry = SyncRegistry.using(reader);
                SyncElections elections = SyncElections.using(reader);
                SyncShards shards = SyncShards.using(reader);
                SyncCounters counters = SyncCounters.using(reader);
                SyncConfig config = SyncConfig.builder(reader, name).build()) {
            LeasedCounter counter = counters.leased(name);
            counter.add("key", 2);
            List<Supplier<?>> reads = List.of(
                    handle::get,
                    () -> replica.get("token"),
                    replica::size,
                    () -> replica.asMap().containsKey("token"),
                    registry.instances(name)::all,
                    elections.observe(name)::leader,
                    shards.observe(name)::owners,
                    counter::total,
                    config.watch(ConfigSnapshot.empty(List.of()), snapshot -> snapshot));

            for (Supplier<?> read : reads) {
                assertThat(start(() -> interrupted(read)))
                        .failsWithin(BOUND)
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOfSatisfying(
                                NotAppliedException.class,
                                e -> assertThat(e.isTransient()).isTrue());
            }
            assertThat(start(() -> interrupted(JobCounts.shared(counter)::total)))
                    .succeedsWithin(BOUND)
                    .isEqualTo(2L);
        }
        assertFirstReads("blocked", List.of(handle::get));
    }

    private static <T> T interrupted(Supplier<T> read) {
        Thread.currentThread().interrupt();
        return read.get();
    }

    private void assertReceivesLaterChanges(Function<List<String>, Subscription> register, Consumer<String> write) {
        List<String> received = new CopyOnWriteArrayList<>();
        List<String> values = List.of("a", "b", "c");
        CompletableFuture<Void> written = start(() -> register.apply(received)).thenRun(() -> values.forEach(write));

        replies.complete(null);

        assertThat(written).succeedsWithin(BOUND);
        eventually().untilAsserted(() -> assertThat(received).isEqualTo(values));
    }

    private <T> void assertFirstReads(T expected, List<Supplier<T>> reads) {
        List<CompletableFuture<T>> results =
                reads.stream().map(FirstReadConformance::start).toList();
        replies.complete(null);
        assertThat(results)
                .allSatisfy(result -> assertThat(result).succeedsWithin(BOUND).isEqualTo(expected));
    }

    /** Returns when the read is waiting or has ended. */
    private static <T> CompletableFuture<T> start(Supplier<T> read) {
        return CompletableFuture.supplyAsync(read, task -> {
            Thread thread = new Thread(task, "first-read");
            thread.setDaemon(true);
            thread.start();
            eventually().until(() -> thread.getState() != Thread.State.RUNNABLE);
        });
    }

    private final class Node extends RecipeNodes.Node {

        Node() {
            super(nodes);
        }

        @Override
        protected void closeRecipe() {}
    }

    private final class HeldReplies extends ForwardingSyncBackend {

        HeldReplies(SyncBackend backend) {
            super(backend);
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            return replies.thenCompose(released -> super.read(topic, selection));
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            CompletableFuture<Void> turn = replies.copy();
            CompletableFuture<Subscription> opened =
                    turn.thenApply(released -> super.follow(topic, after, scope, listener));
            return () -> {
                if (!turn.cancel(false)) {
                    opened.join().close();
                }
            };
        }
    }
}
