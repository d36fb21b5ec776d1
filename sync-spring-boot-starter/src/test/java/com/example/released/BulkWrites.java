package com.example.released;

import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.boot.SyncListener;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Loads, reloads and clears a table of several commits, and counts the changes that a listener receives. */
@Program(releases = "0.6.0")
public class BulkWrites {

    private static final Topic<String> PRICES = Topic.of("prices", String.class);
    private static final int ROWS = 3_000;

    private final SyncMap<String> prices;
    private final Map<Change.Cause, Integer> received = new EnumMap<>(Change.Cause.class);
    private volatile long revision;

    BulkWrites(SyncService sync) {
        prices = sync.map(PRICES);
    }

    public static void main(String[] arguments) {
        run(BulkWrites.class, program -> onOtherNode(other -> program.reload(other.map(PRICES))));
    }

    @SyncListener(topic = "prices")
    void changed(MapChange<String> change) {
        received.merge(change.cause(), 1, Integer::sum);
        revision = change.versioned().version().revision();
    }

    private void reload(SyncMap<String> remote) {
        Map<String, String> table = new TreeMap<>();
        for (int row = 0; row < ROWS; row++) {
            table.put("item-" + row, "1.00");
        }
        prices.putAll(table);
        report("putAll", remote, table);

        remote.replaceContents(table);
        report("the same table", prices, table);

        table.keySet().removeAll(List.of("item-0", "item-1500"));
        table.put("item-2999", "2.00");
        table.put("new", "3.00");
        remote.replaceContents(table);
        report("four differences", prices, table);

        Map<String, String> oversized = new TreeMap<>(table);
        oversized.replaceAll((item, price) -> "9.00");
        oversized.put("z".repeat(100_000), "9.00");
        printOutcome("result", () -> {
            prices.putAll(oversized);
            return "accepted";
        });
        report("a bad last key", remote, table);

        prices.clear();
        report("clear", remote, Map.of());
    }

    private void report(String step, SyncMap<String> reader, Map<String, String> table) {
        long head = reader.read(Selection.first("", 1)).head().revision();
        eventually().until(() -> revision == head);
        print(
                "result",
                step + ": " + received + " @" + head + ", equals the table: "
                        + table.equals(new TreeMap<>(reader.asMap())));
    }
}
