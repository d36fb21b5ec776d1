package io.distsync;

import io.distsync.backend.SlowAnswers;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.prerequisite.Prerequisite;
import io.distsync.testsupport.prerequisite.Prerequisites;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The nodes of one recipe test. Each node has its own service and a clock that can jump ahead to simulate a process
 * pause. Each suite extends {@link Node}.
 */
public final class RecipeNodes implements AutoCloseable {

    private final ServiceFixture fixture;
    private final NothingLeftBehind watch;
    private final String run = UUID.randomUUID().toString();
    private final List<Node> nodes = new ArrayList<>();

    /** Creates an empty group of nodes. Closing the group also closes the fixture. */
    public RecipeNodes(ServiceFixture fixture, NothingLeftBehind watch) {
        this.fixture = fixture;
        this.watch = watch;
    }

    /** Simulates one process that uses the recipe. At the end of the test, all recipes close before the services. */
    public abstract static class Node {

        private final RecipeNodes nodes;
        private final String name;
        private final SyncBackend backend;
        private final SlowAnswers delayedBackend;
        private final AtomicLong offsetNanos = new AtomicLong();
        private final TimeSource time = new OffsetTimeSource();
        private final SyncService service;

        protected Node(RecipeNodes nodes) {
            this(nodes, settings -> settings);
        }

        /** Starts a node whose service has the given settings in addition to the settings of the fixture. */
        protected Node(RecipeNodes nodes, UnaryOperator<SyncService.Builder> settings) {
            this.nodes = nodes;
            name = "node" + nodes.nodes.size();
            backend = nodes.fixture.connect();
            delayedBackend = new SlowAnswers(backend);
            service = settings.apply(nodes.fixture.configure(SyncService.builder(nodes.watch.watch(delayedBackend))))
                    .name(name)
                    .build();
            nodes.nodes.add(this);
        }

        /** Closes the recipe objects of this node. */
        protected abstract void closeRecipe();

        public String name() {
            return name;
        }

        public SyncService service() {
            return service;
        }

        /** Returns the clock for the recipe. The service uses the system clock. */
        public TimeSource time() {
            return time;
        }

        /** Simulates a process pause: the clock jumps ahead, so pending timers fire late. */
        public void wakeAfter(Duration pause) {
            offsetNanos.addAndGet(pause.toNanos());
        }

        /** Delays the replies of the store to this node. */
        public void delayAnswers(Duration delay) {
            delayedBackend.delay(delay);
        }

        public void cut() {
            nodes.fixture.cut(backend);
        }

        public void heal() {
            nodes.fixture.heal(backend);
        }

        public void holdFeeds() {
            nodes.fixture.holdFeeds(backend);
        }

        public void releaseFeeds() {
            nodes.fixture.releaseFeeds(backend);
        }

        private final class OffsetTimeSource implements TimeSource {

            private final TimeSource system = TimeSource.system();

            @Override
            public long nanos() {
                return system.nanos() + offsetNanos.get();
            }

            @Override
            public long epochMillis() {
                return system.epochMillis() + offsetNanos.get() / 1_000_000;
            }
        }
    }

    /** Returns a name that no other test uses. */
    public String unique(String name) {
        return run + ":" + name;
    }

    /** Advances the clock of the store. */
    public void advance(Duration time) {
        Prerequisites.assumeMet(Set.of(Prerequisite.STORE_TIME), fixture::missing);
        fixture.advance(time);
    }

    /** Deletes all data of a topic, or skips the test if the fixture cannot do so. */
    public void loseEverything(String topic) {
        fixture.loseEverything(topic);
    }

    @Override
    public void close() {
        nodes.forEach(Node::closeRecipe);
        nodes.forEach(node -> node.service.close());
        fixture.close();
    }
}
