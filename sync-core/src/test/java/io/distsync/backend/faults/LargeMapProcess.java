package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.MapChange;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.version.Version;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node of {@link LargeMapRestartTest}. It updates, removes and creates random entries from its start, and keeps a replica and the
 * copy of a lambda. It answers each line of its input with a report whose subject is that line.
 */
public final class LargeMapProcess {

    /* Threads. The main thread answers the commands, the pool writes, and the service calls the lambda. */

    static final Topic<String> TOPIC = Topic.of("large-map", String.class).withInitial(() -> "");

    /** The key that sorts first. No node removes it, so each pass over the map starts with it. */
    static final String FIRST_KEY = key(0);

    private static final int WRITERS = 4;
    private static final int WRITE_INTERVAL_MILLIS = 20;

    private final int entries;
    private final SyncBackend backend;
    private final SyncService service;
    private final SyncMap<String> map;
    private final MapReplica<String> replica;
    private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(WRITERS);
    private final Map<String, String> copy = new ConcurrentHashMap<>();
    private final AtomicInteger passes = new AtomicInteger();
    private final AtomicInteger resets = new AtomicInteger();
    private final AtomicLong commitsDuringLoad = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();

    @SuppressWarnings("FutureReturnValueIgnored") // a write reports its own failure
    private LargeMapProcess(int entries, List<String> store) {
        this.entries = entries;
        backend = Store.open(store);
        service = SyncService.builder(new Observed()).timeout(BOUND).build();
        map = service.map(TOPIC);
        for (int i = 0; i < WRITERS; i++) {
            writers.scheduleAtFixedRate(this::write, 0, WRITE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
        eventually().until(() -> writes.get() > WRITERS);
        replica = map.replica();
        map.follow(Scope.entries(), Version.ABSENT, changes -> changes.forEach(this::apply));
    }

    /** Arguments: the number of entries, and the {@link Store#arguments} of the store. */
    public static void main(String[] arguments) {
        try {
            List<String> all = List.of(arguments);
            new LargeMapProcess(Integer.parseInt(all.get(0)), all.subList(1, all.size())).serve();
        } catch (RuntimeException e) {
            Processes.report("PROBLEM", "-", e);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    static String key(int number) {
        return "key-" + (100_000_000 + number);
    }

    static String value(long count) {
        return count + " " + "v".repeat(90);
    }

    /** Returns the size and a checksum of the keys and values. */
    static String summary(Map<String, String> contents) {
        long checksum = contents.entrySet().stream()
                .mapToLong(entry -> (entry.getKey() + entry.getValue()).hashCode()
                        * (2L * entry.getKey().hashCode() + 1))
                .sum();
        return contents.size() + " entries with checksum " + checksum;
    }

    private void write() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = key(random.nextInt(1, entries + entries / 10));
        try {
            switch (random.nextInt(4)) {
                case 0 -> map.remove(key);
                case 1 -> map.put(key, value(random.nextLong()));
                default -> map.update(key, old -> value(31L * old.hashCode() + 1));
            }
            writes.incrementAndGet();
        } catch (RuntimeException e) {
            Processes.report("PROBLEM", key, e);
        }
    }

    private void apply(MapChange<String> change) {
        if (change.removalInferred()) {
            Processes.report("PROBLEM", change.key(), "was removed by inference");
        }
        if (change.versioned().present()) {
            copy.put(change.key(), change.versioned().value());
        } else {
            copy.remove(change.key());
        }
    }

    private void serve() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopWriting();
            service.close();
            backend.close();
        }));
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> Processes.report("ANSWER", line, answer(line.substring(0, line.indexOf('#')))));
    }

    private Object answer(String question) {
        return switch (question) {
            case "loaded" -> replica.status().isCurrent() && copy.containsKey(FIRST_KEY);
            case "writes" -> writes.get();
            case "stop" -> stopWriting();
            case "passes" -> passes.get();
            case "commits-during-load" -> commitsDuringLoad.get();
            case "resets" -> resets.get() + listenerResets();
            case "copy" -> summary(copy);
            case "replica" -> summary(replicaValues());
            default -> throw new IllegalArgumentException("unknown question " + question);
        };
    }

    private boolean stopWriting() {
        writers.shutdown();
        eventually().until(writers::isTerminated);
        return true;
    }

    private long listenerResets() {
        return service.status().topics().stream()
                .flatMap(topic -> topic.listeners().stream())
                .mapToLong(SyncStatus.ListenerStatus::resets)
                .sum();
    }

    private Map<String, String> replicaValues() {
        Map<String, String> values = new HashMap<>();
        replica.entries().forEach((key, entry) -> values.put(key, entry.value()));
        return values;
    }

    /** Counts what the subscriptions of the service receive from the backend. */
    private final class Observed extends ForwardingSyncBackend {

        Observed() {
            super(backend);
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            return super.follow(topic, after, scope, new Counting((MergingListener) listener));
        }
    }

    private final class Counting implements MergingListener {

        private final MergingListener listener;
        private boolean loading;

        Counting(MergingListener listener) {
            this.listener = listener;
        }

        @Override
        public void onSnapshot(Page page) {
            if (page.entries().stream().anyMatch(entry -> entry.key().equals(FIRST_KEY))) {
                passes.incrementAndGet();
            }
            loading = page.more();
            listener.onSnapshot(page);
        }

        @Override
        public void onChanges(List<Change> changes) {
            if (loading) {
                commitsDuringLoad.incrementAndGet();
            }
            listener.onChanges(changes);
        }

        @Override
        public void onReset(Version from, Version to) {
            resets.incrementAndGet();
            listener.onReset(from, to);
        }

        @Override
        public void onState(FeedState state) {
            listener.onState(state);
        }
    }
}
