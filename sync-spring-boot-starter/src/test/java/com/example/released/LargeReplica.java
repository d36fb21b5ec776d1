package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.patientBackend;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;

import io.distsync.MapChange;
import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.redis.RedisSyncBackend;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.springframework.context.annotation.Bean;

/** Holds a replica of 20 MB in a heap of 80 MiB, while another node rewrites a part of it. */
@Program(
        releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"},
        heap = 80,
        retainedHeap = 42,
        redisMemory = 36)
public class LargeReplica {

    record Article(int edition, String text) {}

    private static final Topic<Article> ARTICLES = Topic.of("articles", Article.class);
    private static final int ENTRIES = 20_000;
    private static final int COMMIT = 100;

    private final MapReplica<Article> replica;

    LargeReplica(SyncService sync) {
        replica = sync.map(ARTICLES).replica();
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> publish(other, 1, ENTRIES));
        run(LargeReplica.class, LargeReplica::read);
    }

    @Bean
    static RedisSyncBackend syncBackend() {
        return patientBackend();
    }

    private static void publish(SyncService node, int edition, int entries) {
        Article article = new Article(edition, "x".repeat(1_000));
        for (int from = 0; from < entries; from += COMMIT) {
            IntStream ids = IntStream.range(from, from + COMMIT);
            node.map(ARTICLES).commit(commit -> ids.forEach(id -> commit.put("article-" + id, article)));
        }
    }

    private void read() {
        printEditions();
        replica.onChange(changes -> changes.forEach(LargeReplica::report));
        await("article-0 has edition 1", "listener");
        onOtherNode(other -> {
            publish(other, 2, 500);
            other.map(ARTICLES).remove("article-0");
        });
        await("article-0 is removed", "listener");
        printEditions();
    }

    private static void report(MapChange<Article> change) {
        if (change.key().equals("article-0")) {
            Versioned<Article> article = change.versioned();
            print(
                    "listener",
                    "article-0 "
                            + (article.present()
                                    ? "has edition " + article.value().edition()
                                    : "is removed"));
        }
    }

    private void printEditions() {
        Map<Integer, Integer> editions = new TreeMap<>();
        replica.entries().values().forEach(entry -> editions.merge(entry.value().edition(), 1, Integer::sum));
        print(
                "result",
                editions + " @" + replica.version().revision() + " "
                        + replica.status().state());
    }
}
