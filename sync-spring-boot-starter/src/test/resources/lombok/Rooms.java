import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import lombok.AllArgsConstructor;
import lombok.Builder;
import lombok.Data;
import lombok.NoArgsConstructor;
import lombok.Value;
import lombok.experimental.SuperBuilder;
import lombok.extern.jackson.Jacksonized;

public class Rooms {

    @SyncTopic("rooms")
    @Data
    @NoArgsConstructor
    @AllArgsConstructor
    public static class Room {
        private boolean isOpen;
        private Integer seats;

        public int getFree() {
            return seats - 1;
        }
    }

    @SyncTopic("seats")
    @Value
    public static class Seat {
        int row;
        boolean isTaken;
    }

    @SyncTopic("doors")
    @Value
    @Builder
    @Jacksonized
    public static class Door {
        boolean isLocked;
    }

    @SyncTopic("gates")
    @Data
    @SuperBuilder
    @Jacksonized
    public static class Gate {
        private final boolean isLocked;
    }

    public static void main(String[] arguments) {
        try (SyncService service = SyncService.local()) {
            print(service.map(Topic.of(Room.class)), new Room(true, 4));
            print(service.map(Topic.of(Seat.class)), new Seat(1, true));
            print(service.map(Topic.of(Door.class)), Door.builder().isLocked(true).build());
            print(service.map(Topic.of(Gate.class)), Gate.builder().isLocked(true).build());
        }
    }

    private static <T> void print(SyncMap<T> map, T value) {
        map.put("key", value);
        map.update("key", stored -> stored);
        System.out.println("read " + map.get("key").orElseThrow().value());
    }
}
