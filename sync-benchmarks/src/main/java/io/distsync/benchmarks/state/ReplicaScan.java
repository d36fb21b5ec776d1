package io.distsync.benchmarks.state;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.runner.Checks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** Filters 1,000 beans of a replica, and the same beans after Jackson has decoded them. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(4)
@Warmup(iterations = 6, time = 1)
@Measurement(iterations = 5, time = 1)
public class ReplicaScan {

    private static final int ROOMS = 1_000;

    /** Has the members that Lombok generates, and a computed property. */
    public static final class Room {

        public String name;
        public List<String> players;
        private boolean isOpen;

        public Room() {
            this("", new ArrayList<>(), false);
        }

        public Room(String name, List<String> players, boolean isOpen) {
            this.name = name;
            this.players = players;
            this.isOpen = isOpen;
        }

        public boolean isOpen() {
            return isOpen;
        }

        public void setOpen(boolean open) {
            isOpen = open;
        }

        public int getFree() {
            return 4 - players.size();
        }
    }

    private final JsonMapper mapper = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();
    private final ObjectReader reader = mapper.readerFor(Room.class);
    private final List<byte[]> encoded = new ArrayList<>();
    private final SyncService service = SyncService.local();
    private final SyncMap<Room> rooms =
            service.map(Topic.of("rooms", Room.class).withInitial(Room::new));
    private final MapReplica<Room> replica = rooms.replica();

    @Setup
    public void write() {
        for (int i = 0; i < ROOMS; i++) {
            Room room = new Room("room-" + i, List.of("ada", "bob"), i % 10 == 0);
            rooms.put(room.name, room);
            encoded.add(mapper.writeValueAsBytes(room));
        }
    }

    @Benchmark
    public long replica() {
        return replica.asMap().values().stream().filter(Room::isOpen).count();
    }

    @Benchmark
    public long jackson() {
        return encoded.stream()
                .map(reader::<Room>readValue)
                .filter(Room::isOpen)
                .count();
    }

    @TearDown
    public void check() {
        Checks.require("both find the open rooms", replica() == ROOMS / 10 && jackson() == ROOMS / 10);
        service.close();
    }
}
