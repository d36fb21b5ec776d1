package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.boot.SyncListener;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** Uses {@code asMap()} like a {@code ConcurrentHashMap}, beside another node and a listener. */
@Program(releases = "0.6.0")
public class ConcurrentMaps {

    private static final Topic<Integer> STOCK = Topic.of("stock", Integer.class);
    private static final Topic<Integer> VISITS = Topic.of("visits", Integer.class);

    private final SyncMap<Integer> map;
    private final ConcurrentMap<String, Integer> stock;
    private final ConcurrentMap<String, Integer> visits;

    ConcurrentMaps(SyncService sync) {
        map = sync.map(STOCK);
        stock = map.asMap();
        visits = sync.map(VISITS).asMap();
    }

    public static void main(String[] arguments) {
        run(
                ConcurrentMaps.class,
                program -> onOtherNode(other -> {
                    program.writeSingleKeys();
                    program.refuseBadCalls();
                    program.iterateBeside(other.map(STOCK).asMap());
                    program.countBeside(other.map(VISITS).asMap());
                    program.expire();
                }));
    }

    @SyncListener(topic = "stock")
    void changed(String item, @Nullable Integer count, Change.Cause cause) {
        print("listener", cause + " " + item + " " + count);
    }

    private void writeSingleKeys() {
        print("put", stock.put("tea", 1) + " " + stock.put("tea", 2));
        print("putIfAbsent", stock.putIfAbsent("rice", 3) + " " + stock.putIfAbsent("rice", 4));
        print("replace", stock.replace("salt", 5) + " " + stock.replace("tea", 5));
        print("replace", stock.replace("tea", 2, 6) + " " + stock.replace("tea", 5, 6));
        print("computeIfAbsent", stock.computeIfAbsent("milk", String::length));
        print("computeIfAbsent", stock.computeIfAbsent("milk", item -> 0));
        print("computeIfPresent", stock.computeIfPresent("salt", (item, count) -> count + 1));
        print("merge", stock.merge("oil", 7, Integer::sum) + " " + stock.merge("oil", 7, Integer::sum));
        print("compute", stock.compute("oil", (item, count) -> null));
        print("remove", stock.remove("rice", 4) + " " + stock.remove("salt"));
        print("read", stock.get("rice") + " " + stock.getOrDefault("oil", 0) + " " + stock.containsValue(6));
        print("read", stock.size() + " " + stock);
    }

    private void refuseBadCalls() {
        Map<?, ?> untyped = stock;
        printOutcome("refusal", () -> untyped.get(7L));
        printOutcome(
                "refusal",
                () -> stock.compute("tea", (item, count) -> {
                    throw new ArithmeticException();
                }));
        print("refusal", stock.get("tea"));
    }

    private void iterateBeside(ConcurrentMap<String, Integer> remote) {
        stock.replaceAll((item, count) -> item.equals("tea") ? count * 10 : count);
        print("iteration", stock.values().removeIf(count -> count == 3) + " " + remote);

        Iterator<Map.Entry<String, Integer>> items = stock.entrySet().iterator();
        remote.put(items.next().getKey(), 8);
        items.remove();
        print("iteration", "keeps the value of the other node: " + stock);
    }

    private void countBeside(ConcurrentMap<String, Integer> remote) {
        CompletableFuture<Void> otherNode = CompletableFuture.runAsync(() -> count(remote));
        count(visits);
        otherNode.join();
        print("contention", visits);
    }

    private static void count(ConcurrentMap<String, Integer> counters) {
        for (int visit = 0; visit < 50; visit++) {
            counters.merge("home", 1, Integer::sum);
        }
    }

    private void expire() {
        map.asMap(LeaseOptions.ttl(Duration.ofMillis(1))).put("bread", 9);
        await("EXPIRED bread null", "listener");
        print("expiry", stock.containsKey("bread"));
    }
}
