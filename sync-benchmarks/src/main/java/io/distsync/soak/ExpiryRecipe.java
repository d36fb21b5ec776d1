package io.distsync.soak;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.soak.Worker.Action;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Entries with a time to live, which expire alone, after an extension, or in a burst that exceeds the log. No key is used twice. */
final class ExpiryRecipe implements Recipe {

    static final Topic<Long> TOPIC = Topic.of("soak:expiring", Long.class);

    private static final Duration TTL = Duration.ofSeconds(3);
    private static final int COMMITS_PER_BURST = 3;
    private static final int ENTRIES_PER_COMMIT = 200;
    private static final int WRITES_PER_BURST = 200;

    private final RunContext context;
    private final Node node;
    private final SyncMap<Long> map;
    private final ExpiryVerifier verifier;
    private final Subscription subscription;
    private final AtomicLong created = new AtomicLong();

    ExpiryRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        map = node.service().map(TOPIC);
        verifier = new ExpiryVerifier(context, node.toString());
        subscription = map.follow(Scope.entries(), Version.ABSENT, verifier);
        context.expiryVerifiers().add(verifier);
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(
                new Action(4, () -> write(random)),
                new Action(2, () -> context.act("extension of a time to live", () -> extend(random))));
    }

    private void write(Random random) throws InterruptedException {
        if (random.nextInt(WRITES_PER_BURST) == 0) {
            context.act("burst of expiring entries", this::burst);
        } else {
            context.act("put with a time to live", () -> create(1, deadline()));
        }
    }

    private void burst() {
        long deadline = deadline();
        for (int i = 0; i < COMMITS_PER_BURST; i++) {
            create(ENTRIES_PER_COMMIT, deadline);
        }
    }

    private void create(int count, long deadlineNanos) {
        List<String> keys = Stream.generate(() -> key(created.incrementAndGet()))
                .limit(count)
                .toList();
        long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
        LeaseOptions ttl = LeaseOptions.ttl(Duration.ofMillis(Math.max(0, millis) + 1));
        context.expiryVerifiers().forEach(each -> each.expect(keys, deadlineNanos));
        try {
            var unused = map.commit(commit -> keys.forEach(key -> commit.put(key, deadlineNanos, ttl)));
        } catch (RuntimeException e) {
            context.expiryVerifiers().forEach(each -> each.withdraw(keys));
            throw e;
        }
    }

    /** Extends an entry of any node, which may be about to expire. */
    private void extend(Random random) {
        List<String> keys = List.copyOf(verifier.entries().keySet());
        if (keys.isEmpty()) {
            return;
        }
        map.updateIfPresent(keys.get(random.nextInt(keys.size())), old -> deadline(), LeaseOptions.ttl(TTL))
                .ifPresent(entry -> context.observations().add(Coverage.EXTENSIONS));
    }

    private String key(long number) {
        return node + "/" + number;
    }

    private static long deadline() {
        return System.nanoTime() + TTL.toNanos();
    }

    @Override
    public void checkUnderLoad() {
        verifier.checkOverdue();
    }

    /** Without faults, nothing excuses a reset during a burst (rule F39). */
    @Override
    public void checkWhileIdle() {
        awaitFeed();
        awaitExpiries();
        int resets = verifier.resets();
        context.repeat(node + " writes a burst", this::burst);
        awaitExpiries();
        if (verifier.resets() != resets) {
            verifier.report("a burst has reset the listener of a connected node");
        }
        if (!context.violations().hasAny()) {
            context.observations().add(Coverage.BURSTS);
        }
    }

    /** Waits until the listener has recovered from the last fault. */
    private void awaitFeed() {
        long first = created.get() + 1;
        node.eventually("receives a new expiring entry", () -> {
            create(1, deadline());
            return LongStream.rangeClosed(first, created.get())
                    .mapToObj(this::key)
                    .anyMatch(verifier.entries()::containsKey);
        });
    }

    private void awaitExpiries() {
        node.eventually("receives every expiry", verifier::hasReceivedAll);
        // The read comes last, because it would expire the entries that the sweep has missed.
        node.eventually(
                "finds no expiring entry in the store",
                () -> map.read(Selection.first("", 1)).entries().isEmpty());
    }

    @Override
    public void close() {
        context.expiryVerifiers().remove(verifier);
        subscription.close();
    }
}
