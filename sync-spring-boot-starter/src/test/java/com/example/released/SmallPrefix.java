package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.patientBackend;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.SyncListener;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;

/** Listens to 200 entries of a map of 100 MB. */
@Program(releases = "0.3.0", heap = 256, redisMemory = 140)
public class SmallPrefix {

    record Document(String text) {}

    private static final Topic<Document> DOCUMENTS = Topic.of("documents", Document.class);
    private static final int FOLDERS = 100;
    private static final int PER_FOLDER = 200;
    private static final int COMMIT = 50;

    private final AtomicInteger calls = new AtomicInteger();

    public static void main(String[] arguments) {
        onOtherNode(SmallPrefix::fill);
        run(SmallPrefix.class, program -> listen());
    }

    @Bean
    static RedisSyncBackend syncBackend() {
        return patientBackend();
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
        int call = calls.incrementAndGet();
        if (call >= PER_FOLDER) {
            print("listener", "call " + call + (document == null ? " removes " : " writes ") + key);
        }
    }

    private static void listen() {
        await("call 200 writes 42/199", "listener");
        onOtherNode(other ->
                other.map(DOCUMENTS).commit(commit -> commit.delete("41/0").delete("42/0")));
        await("call 201 removes 42/0", "listener");
    }
}
