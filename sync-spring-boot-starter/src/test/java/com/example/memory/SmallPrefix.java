package com.example.memory;

import static com.example.memory.Measurement.onOtherNode;
import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Listens to 200 entries of a map of 100 MB. */
@Measured
public class SmallPrefix {

    record Document(String text) {}

    private static final Topic<Document> DOCUMENTS = Topic.of("documents", Document.class);
    private static final int FOLDERS = 100;
    private static final int PER_FOLDER = 200;
    private static final int COMMIT = 50;

    private final AtomicInteger calls = new AtomicInteger();

    public static void main(String[] arguments) {
        onOtherNode(SmallPrefix::fill);
        run(SmallPrefix.class, SmallPrefix::listen);
    }

    private static void fill(SyncService node) {
        Document document = new Document("x".repeat(5_000));
        for (int from = 0; from < FOLDERS * PER_FOLDER; from += COMMIT) {
            IntStream ids = IntStream.range(from, from + COMMIT);
            node.map(DOCUMENTS)
                    .commit(commit -> ids.forEach(id -> commit.put(id / PER_FOLDER + "/" + id % PER_FOLDER, document)));
        }
    }

    @SyncListener(topic = "documents", prefix = "42/")
    void count(String key, @Nullable Document document) {
        calls.incrementAndGet();
    }

    private void listen() {
        eventually().until(() -> calls.get() == PER_FOLDER);
        onOtherNode(other ->
                other.map(DOCUMENTS).commit(commit -> commit.delete("41/0").delete("42/0")));
        eventually().until(() -> calls.get() == PER_FOLDER + 1);
    }
}
