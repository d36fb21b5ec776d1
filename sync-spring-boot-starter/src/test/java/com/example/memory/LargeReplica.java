package com.example.memory;

import static com.example.memory.Measurement.onOtherNode;
import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Holds a replica of 20 MB, while another node rewrites a part of it. */
@Measured
public class LargeReplica {

    record Article(int edition, String text) {}

    private static final Topic<Article> ARTICLES = Topic.of("articles", Article.class);
    private static final int ENTRIES = 20_000;
    private static final int REWRITTEN = 500;
    private static final int COMMIT = 100;

    private final MapReplica<Article> replica;

    LargeReplica(SyncService sync) {
        replica = sync.map(ARTICLES).replica();
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> publish(other, 1, ENTRIES));
        run(LargeReplica.class, LargeReplica::read);
    }

    private static void publish(SyncService node, int edition, int entries) {
        Article article = new Article(edition, "x".repeat(1_000));
        for (int from = 0; from < entries; from += COMMIT) {
            IntStream ids = IntStream.range(from, from + COMMIT);
            node.map(ARTICLES).commit(commit -> ids.forEach(id -> commit.put("article-" + id, article)));
        }
    }

    private void read() {
        AtomicInteger received = new AtomicInteger();
        replica.onChange(changes -> received.addAndGet(changes.size()));
        eventually().until(() -> received.get() == ENTRIES);
        onOtherNode(other -> publish(other, 2, REWRITTEN));
        eventually().until(() -> received.get() == ENTRIES + REWRITTEN && replica.size() == ENTRIES);
    }
}
