package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.internal.read.ViewReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the steps of readers that follow a small part of a map, as the streams of single users do. */
class PrefixReaderTest {

    private final Simulation world = new Simulation(1);
    private final List<String> received = new ArrayList<>();
    private SyncMap<Integer> map;
    private int steps;

    @BeforeEach
    void start() {
        world.startThree(node -> {});
        map = world.node("a").service.map(Topic.of("orders", Integer.class));
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void connectCostsTheSameInALargeMap() {
        put("ada/1");
        map.replica();
        world.run(1_000);
        int inSmallMap = countSteps(() -> follow("ada/"));
        for (int i = 0; i < 2_000; i++) {
            var unused = map.putAsync((i % 2 == 0 ? "a/" : "z/") + i, i);
        }
        world.run(5_000);

        assertThat(countSteps(() -> follow("ada/"))).isEqualTo(inSmallMap);
        assertThat(received).containsExactly("ada/ ada/1", "ada/ ada/1");
    }

    @Test
    void changeCostsTheSameBesideOtherReadersAndCommits() {
        List.of("a", "ada/", "ada/", "ada/1").forEach(this::follow);
        put("ada/1");
        int alone = countSteps(() -> put("ada/1"));
        IntStream.range(0, 200).forEach(i -> follow("ada/1" + i));
        world.run(1_000);
        received.clear();

        assertThat(countSteps(() -> IntStream.range(0, 20).forEach(i -> put("bob/" + i))))
                .isZero();
        assertThat(countSteps(() -> put("ada/1")))
                .as("with one step of each reader over the other commits")
                .isLessThanOrEqualTo(alone + 4);
        assertThat(received).containsExactlyInAnyOrder("a ada/1", "ada/ ada/1", "ada/ ada/1", "ada/1 ada/1");
    }

    @Test
    void idleReaderLearnsOfAnOutage() {
        follow("ada/");
        world.run(1_000);

        assertThat(countSteps(() -> world.node("a").link.disconnect(60_000))).isPositive();
    }

    private int countSteps(Runnable action) {
        steps = 0;
        action.run();
        world.run(1_000);
        return steps;
    }

    private void put(String key) {
        var unused = map.putAsync(key, 1);
        world.run(1_000);
    }

    private void follow(String prefix) {
        ViewReader<Integer> reader = ViewReader.ofMap(map, prefix);
        AtomicBoolean started = new AtomicBoolean();
        reader.start(() -> {
            steps++;
            if (!started.get()) {
                started.set(reader.restart() != null);
                return started.get();
            }
            ViewReader.Batch<Integer> batch = reader.isConsistent() ? reader.poll() : reader.scan();
            if (batch != null) {
                batch.changes().forEachRemaining(change -> received.add(prefix + " " + change.key()));
            }
            return batch != null;
        });
    }
}
