package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.SyncTracing;
import io.distsync.backend.TopicOptions;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts.Event;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;

/** The nodes and tools of the event store's conformance cases. */
abstract class EventTestBase extends RecipeConformance {

    static final Duration LEASE = Duration.ofMinutes(5);

    private final List<Pause> pauses = new ArrayList<>();

    @AfterEach
    void releasePauses() {
        pauses.forEach(Pause::release);
    }

    final class Node extends RecipeNodes.Node {

        private final List<EventStore<?>> opened = new ArrayList<>();
        final EventStore<Event> store = open(Accounts.TYPES, builder -> builder);
        final SyncElections elections = SyncElections.builder(service())
                .owner(name())
                .time(time())
                .defaults(CandidateOptions.defaults().withLease(LEASE))
                .build();

        Node() {
            this(SyncTracing.NONE);
        }

        Node(SyncTracing tracing) {
            super(nodes, service -> service.timeout(Duration.ofSeconds(40)).tracing(tracing));
        }

        <E> EventStore<E> open(EventTypes<E> types, UnaryOperator<EventStore.Builder<E>> settings) {
            EventStore<E> events = settings.apply(EventStore.builder(service(), nodes.unique("accounts"), types))
                    .build();
            opened.add(events);
            return events;
        }

        /** Opens the event topic for inspection and damage. */
        RawTopic topic() {
            return new RawTopic(service(), topicName(), TopicOptions.Retention.changes(20_000));
        }

        List<RecordedEvent<Event>> all() {
            return store.readAll(Version.ABSENT, 100_000);
        }

        Version book(String stream, long... values) {
            return store.append(stream, Expected.any(), booked(values)).position();
        }

        @Override
        protected void closeRecipe() {
            opened.forEach(EventStore::close);
            elections.close();
        }
    }

    static List<String> disagreementsOf(Node node) {
        return Disagreements.of(node.service().backend()).messages();
    }

    String topicName() {
        return "events:" + nodes.unique("accounts");
    }

    /** Holds the first thread that passes, until the test releases it. As a tracer, it holds the first commit. */
    final class Pause implements SyncTracing {

        private final CompletableFuture<Void> reached = new CompletableFuture<>();
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        Pause() {
            pauses.add(this);
        }

        void pass() {
            if (reached.complete(null)) {
                released.join();
            }
        }

        void awaitReached() {
            assertThat(reached).succeedsWithin(BOUND);
        }

        void release() {
            released.complete(null);
        }

        @Override
        public Span commit(String topic, Span first, int calls) {
            pass();
            return Span.NONE;
        }
    }

    static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }

    /** Returns a position with the same numbers, as another history would have it. */
    static Version inOtherHistory(Version position) {
        return new Version(position.epoch(), position.revision(), position.link() + 1);
    }
}
