package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.CasResult;
import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.FeedStatus;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Subscription;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the fragments in docs/state/updates.md, and the lambdas in listeners.md. {@link DocumentationTest} checks that
 * both copies match.
 */
class UpdateExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final List<Object> shown = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void close() {
        cluster.close();
    }

    @SyncTopic("app_state")
    record AppState(long counter, String note) {

        AppState() {
            this(0, "");
        }

        AppState plus(long by) {
            return new AppState(counter + by, note);
        }
    }

    @SyncTopic("downloads")
    record Stats(long count, String lastFile) {

        Stats() {
            this(0, "");
        }
    }

    record Rule(String regex) {}

    record Room(List<String> members) {

        Room {
            members = List.copyOf(members);
        }

        Room join(String member) {
            List<String> more = new ArrayList<>(members);
            more.add(member);
            return new Room(more);
        }
    }

    static final Topic<Room> ROOM = Topic.of("room", Room.class).withInitial(() -> new Room(List.of()));

    static final Topic<Long> VISITS = Topic.of("visits", Long.class).withInitial(() -> 0L);

    @Test
    void topicObjectDeclaresTheInitialValue() {
        DistributedSync<Long> visits = service.sync(VISITS);

        assertThat(visits.update(count -> count + 1).value()).isEqualTo(1);
        assertThat(cluster.stored(VISITS)).contains(1L);
    }

    @Test
    void serviceWritesAndReadsWithoutAHandle() {
        service.optimisticUpdate(Stats.class, current -> new Stats(current.count() + 1, "report.pdf"));
        service.send(Stats.class, new Stats());
        Optional<Versioned<Stats>> stored = service.fetchLatest(Stats.class);

        assertThat(stored.map(Versioned::value)).contains(new Stats());
        assertThat(cluster.stored(Stats.class)).contains(new Stats());
        assertThat(service.status().followedTopics()).isZero();
    }

    @Test
    void lambdaReceivesTheRuleOfAnotherNode() {
        DistributedSync<Rule> rule = service.sync(Topic.of("blocked_words", Rule.class));

        Subscription subscription = rule.onChange(change -> show(change.value()));

        cluster.node().send(rule.topic(), new Rule("spam"));
        eventually().until(() -> shown.contains(new Rule("spam")));
        subscription.close();
    }

    @Test
    void topics() {
        Versioned<Room> joined = service.optimisticUpdate(ROOM.withName("room:42"), room -> room.join("ada"));

        assertThat(joined.value().members()).containsExactly("ada");
        assertThat(cluster.stored(ROOM.withName("room:42"))).contains(joined.value());
    }

    @Test
    void updates() {
        DistributedSync<AppState> state = service.sync(AppState.class);
        state.onChange(change -> show(change.value()));
        state.put(new AppState(1, "first"));
        Versioned<AppState> updated = state.update(current -> current.plus(1));
        AppState now = state.get();

        assertThat(now).isEqualTo(new AppState(2, "first"));
        assertThat(cluster.node().fetchLatest(AppState.class)).contains(updated);
        eventually().untilAsserted(() -> assertThat(List.copyOf(shown)).containsExactly(new AppState(1, "first"), now));

        assertThat(service.delete(AppState.class)).isTrue();
        assertThat(state.get()).isEqualTo(new AppState());
        assertThat(cluster.stored(AppState.class)).isEmpty();
    }

    @Test
    void compareAndSet() {
        DistributedSync<Stats> stats = service.sync(Stats.class);
        stats.put(new Stats(1, "seen.pdf"));

        Versioned<Stats> seen = stats.versioned();
        CasResult<Stats> result = service.compareAndSet(Stats.class, seen.version(), new Stats(100, "edited.pdf"));
        if (!result.isCommitted()) {
            show(result.current()); // the state that another caller has written
        }

        assertThat(shown).isEmpty();
        assertThat(cluster.stored(Stats.class)).contains(new Stats(100, "edited.pdf"));
    }

    @Test
    void handles() {
        cluster.node().send(AppState.class, new AppState(7, "stored"));
        try (DistributedSync<AppState> state = service.sync(AppState.class)) {
            assertThat(state.get()).isEqualTo(new AppState(7, "stored"));
        }

        DistributedSync<Stats> stats = service.sync(Stats.class);
        assertThat(stats.get()).isEqualTo(new Stats());
        if (stats.status() instanceof FeedStatus.Stale stale) {
            show("The count may be outdated since " + stale.since());
        }

        assertThat(shown).isEmpty();
    }

    @Test
    void changed() throws InterruptedException {
        try (DistributedSync<AppState> state = service.sync(AppState.class)) {
            assertThat(state.get().counter()).isZero();
            cluster.node().optimisticUpdate(AppState.class, before -> before.plus(1));

            if (state.changed(Duration.ofSeconds(30))) {
                show(state.versioned());
            }
        }

        assertThat(shown)
                .containsExactly(cluster.node().fetchLatest(AppState.class).orElseThrow());
    }

    @Test
    void listeners() {
        DistributedSync<AppState> state = service.sync(AppState.class);
        Subscription every = state.onChange(change -> show(change));
        Subscription latest = state.onChange(Delivery.LATEST, change -> show(change));
        every.close();
        latest.close();

        Subscription full = state.onChange(Delivery.EVERY, new Audit());
        cluster.node().optimisticUpdate(AppState.class, before -> before.plus(1));

        eventually().until(() -> shown.contains(new AppState(1, "")));
        full.close();
    }

    final class Audit implements SyncListenerCallbacks<AppState> {

        @Override
        public void onChange(Versioned<AppState> state) {
            show(state.present() ? state.value() : "deleted");
        }

        @Override
        public void onReset(Version from, Version to, Versioned<AppState> current) {
            show("changes between " + from + " and " + to + " were skipped");
            onChange(current);
        }

        @Override
        public void onError(Throwable error) {
            show(error);
        }

        @Override
        public String name() {
            return "audit";
        }
    }

    @Test
    void publisher() {
        DistributedSync<AppState> state = service.sync(AppState.class);
        cluster.node().optimisticUpdate(AppState.class, before -> before.plus(1));

        Flow.Publisher<Versioned<AppState>> changes = state.publisher();
        changes.subscribe(new OneByOne());

        eventually().until(() -> !shown.isEmpty());
    }

    private final class OneByOne implements Flow.Subscriber<Versioned<AppState>> {

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(Versioned<AppState> state) {
            show(state);
        }

        @Override
        public void onError(Throwable error) {
            show(error);
        }

        @Override
        public void onComplete() {}
    }

    @Test
    void errors() {
        DistributedSync<AppState> state = service.sync(AppState.class);
        try {
            state.update(current -> current.plus(1));
        } catch (NotAppliedException e) {
            show("not applied: " + e.getMessage());
        } catch (OutcomeUnknownException e) {
            show("applied once, or not at all: " + e.getMessage());
        }

        assertThat(shown).isEmpty();
        assertThat(cluster.stored(AppState.class)).contains(new AppState(1, ""));
    }

    @Test
    void asynchronous() {
        CompletableFuture<Versioned<AppState>> future =
                service.optimisticUpdateAsync(AppState.class, state -> state.plus(1));

        assertThat(future.join().value().counter()).isEqualTo(1);
        assertThat(cluster.stored(AppState.class)).contains(new AppState(1, ""));
    }

    @Test
    void topicOptions() {
        Topic<AppState> conflated = Topic.of(AppState.class).withConflation();
        Topic<String> kept = Topic.of("orders", String.class).withRetention(Retention.age(Duration.ofHours(1)));
        Topic<String> large = Topic.of("documents", String.class).withKeysOnlyLog();
        Topic<Room> temporary = ROOM.withName("room:42").withIdleExpiry(Duration.ofMinutes(30));

        assertThat(conflated.conflated()).isTrue();
        assertThat(kept.options().retention().ageMillis()).isEqualTo(3_600_000);
        assertThat(large.options().logPayloads()).isFalse();
        assertThat(temporary.options().idleMillis()).isEqualTo(1_800_000);
        assertThatThrownBy(() -> service.map(large).replica()).isInstanceOf(IllegalArgumentException.class);
    }

    private void show(Object value) {
        shown.add(value);
    }
}
