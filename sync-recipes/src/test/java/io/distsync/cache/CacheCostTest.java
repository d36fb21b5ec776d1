package io.distsync.cache;

import static io.distsync.cache.CacheTestCase.KEY;
import static io.distsync.cache.CacheTestCase.LONG;
import static io.distsync.cache.CacheTestCase.OPTIONS;
import static io.distsync.cache.ManualStore.POSITION;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.CacheStore.State;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the cost of idle caches and of waiting callers, and that the savings admit no stale value. */
@Timeout(120)
@SlowTest
class CacheCostTest {

    private static final int CACHES = 2_000;
    private static final int CALLERS = 200;

    private final VirtualTime time = new VirtualTime();
    private final SyncService service = SyncService.local();
    private final ManualStore store = new ManualStore();
    private final SyncCaches caches =
            SyncCaches.builder(service).store(store).time(time).scheduler(time).build();
    private final SyncCache<String, String> cache = caches.cache("a", String.class, OPTIONS);

    @AfterEach
    void close() {
        caches.close();
        service.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anIdleCacheRetainsAtMostTenKilobytes(boolean sharedLevel) {
        try (SyncCaches local = SyncCaches.using(service)) {
            SyncCaches tenants = sharedLevel ? caches : local;
            use(tenants.cache("first", String.class));
            long before = usedHeap();

            List<SyncCache<String, String>> idle = IntStream.range(0, CACHES)
                    .mapToObj(i -> tenants.<String, String>cache("tenant" + i, String.class))
                    .toList();
            store.allStripes().forEach(store.feed()::onGap);
            store.enter(State.CONNECTED);
            long empty = usedHeap();
            idle.forEach(CacheCostTest::use);

            assertThat((empty - before) / CACHES).isLessThanOrEqualTo(10_240);
            assertThat((usedHeap() - empty) / CACHES).as("the first entry").isLessThanOrEqualTo(2_048);
        }
    }

    @Test
    void aClearLeavesNothingInMemory() {
        List<SyncCache<String, String>> idle = IntStream.range(0, CACHES)
                .mapToObj(i -> caches.<String, String>cache("tenant" + i, String.class))
                .toList();
        long before = usedHeap();

        idle.forEach(SyncCache::clear);
        time.advance(Duration.ofSeconds(12));

        eventually().until(() -> (usedHeap() - before) / CACHES < 1_024);
    }

    private static void use(SyncCache<String, String> tenant) {
        tenant.get(KEY, key -> "value");
        tenant.getIfPresent(KEY);
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void cachesShareTheirTimers() {
        int timers = time.pendingTasks();

        IntStream.range(0, 100).forEach(i -> caches.cache("tenant" + i, String.class));

        assertThat(time.pendingTasks()).isEqualTo(timers);
    }

    @Test
    void theFirstKeyOfAStripeFollowsTheStateOfTheFeed() {
        store.enter(State.FEED_DOWN);

        cache.put(KEY, "value");

        assertThat(cache.getIfPresent(KEY)).isNull();
    }

    @Test
    void theMessageOfItsOwnClearDoesNotRemoveALaterValue() {
        cache.clear();
        cache.put(KEY, "value");

        receiveClear();

        assertThat(cache.getIfPresent(KEY)).isEqualTo("value");
    }

    @Test
    void aClearAfterAGapAppliesEvenIfItsPositionRepeats() {
        receiveClear();
        store.allStripes().forEach(store.feed()::onGap);
        cache.put(KEY, "value");

        receiveClear();

        assertThat(cache.getIfPresent(KEY)).isNull();
    }

    private void receiveClear() {
        store.allStripes().forEach(stripe -> store.feed().onClear("a", stripe, POSITION));
    }

    @Test
    void theWaitersOfAKeyShareOnePoll() {
        cache.put("other", "value");
        answerReads(withoutValue(false));
        List<CompletableFuture<CacheLookup<String>>> waiters = startWaiters();
        assertThat(store.reads).hasSize(1);

        advanceUntil(() -> store.reads.size() >= 10);
        answerReads(withLastValue(POSITION));
        advanceUntil(() -> waiters.stream().allMatch(CompletableFuture::isDone));

        assertThat(waiters).allMatch(waiter -> waiter.join() instanceof Hit);
        assertThat(store.reads).hasSizeLessThan(CALLERS / 4);
    }

    @Test
    void eachWaiterReceivesItsOwnTicketWhenTheHoldEnds() {
        answerReads(withoutValue(false));
        List<CompletableFuture<CacheLookup<String>>> waiters = startWaiters();

        answerReads(withoutValue(true));
        advanceUntil(() -> waiters.stream().allMatch(CompletableFuture::isDone));

        assertThat(waiters).allMatch(waiter -> waiter.join() instanceof Miss);
        assertThat(store.reads).hasSize(CALLERS + 1);
    }

    @Test
    void aCallerDoesNotReceiveTheValueOfAPollThatPrecedesItsEviction() {
        cache.put("other", "old");
        store.nextRead = CompletableFuture::new;
        CompletableFuture<CacheLookup<String>> earlier = cache.lookupAsync(KEY);
        cache.evict(KEY);
        answerReads(withoutValue(true));
        CompletableFuture<CacheLookup<String>> later = cache.lookupAsync(KEY);

        store.reads.get(0).complete(withLastValue(POSITION - 1));

        assertThat(earlier).succeedsWithin(BOUND).isInstanceOf(Hit.class);
        assertThat(later).succeedsWithin(BOUND).isInstanceOf(Miss.class);
    }

    private List<CompletableFuture<CacheLookup<String>>> startWaiters() {
        return Stream.generate(() -> cache.lookupAsync(KEY)).limit(CALLERS).toList();
    }

    private void answerReads(Reply reply) {
        store.nextRead = () -> CompletableFuture.completedFuture(reply);
    }

    /** Returns a reply with the token of another node. */
    private static Reply withoutValue(boolean granted) {
        return new Reply(POSITION, granted, 1, false, Duration.ZERO, null);
    }

    private Reply withLastValue(long position) {
        return new Reply(position, false, CacheStore.NO_TOKEN, false, LONG, store.lastValue);
    }

    private void advanceUntil(BooleanSupplier done) {
        eventually().until(() -> {
            time.advance(Duration.ofMillis(50));
            return done.getAsBoolean();
        });
    }
}
