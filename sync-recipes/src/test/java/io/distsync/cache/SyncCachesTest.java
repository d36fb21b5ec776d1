package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.SyncService;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryStripe.Watch;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks arguments, and the rules that need an exact clock or an exact order of replies. */
@SlowTest
class SyncCachesTest {

    private static final CacheOptions DEFAULTS = CacheOptions.defaults();

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.builder(backend).time(time).build();
    private final SyncCaches caches =
            SyncCaches.builder(service).time(time).scheduler(time).build();

    @AfterEach
    void close() {
        caches.close();
        service.close();
        backend.close();
    }

    @Test
    void nothingRunsBeforeTheFirstCache() {
        assertThat(caches.mode()).isEqualTo(CacheMode.NORMAL);
        assertThat(time.pendingTasks()).isZero();
        assertThat(service.status().topics()).isEmpty();
    }

    @Test
    void aNameHasOneDefinition() {
        List<String> opened = new ArrayList<>();
        SyncCache<String, String> cache = caches.cache("a", String.class);
        caches.onOpen(each -> opened.add(each.name()));
        caches.cache("b", String.class);

        assertThat(caches.<String, String>cache("a", String.class, DEFAULTS.withJitter(0.1)))
                .isSameAs(cache);
        assertThatIllegalArgumentException().isThrownBy(() -> caches.cache("a", Long.class));
        assertThatIllegalArgumentException().isThrownBy(() -> caches.cache("a", String.class, DEFAULTS.withJitter(0)));
        assertThatIllegalArgumentException().isThrownBy(() -> caches.cache("", String.class));
        assertThat(opened).containsExactly("a", "b");
    }

    @Test
    void aTypeThatTheCodecCannotInspectIsCachedInMemory() {
        SyncCache<String, Conflicting> cache = caches.cache("a", Conflicting.class);
        Conflicting value = new Conflicting();

        cache.put("key", value);

        assertThat(cache.getIfPresent("key"))
                .isNotSameAs(value)
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    static final class Conflicting {
        @JsonProperty("name")
        int first;

        @JsonProperty("name")
        int second;
    }

    @Test
    void optionsNameTheValueAndTheLimit() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.withJitter(Double.NaN))
                .withMessage("jitter must be from 0 to below 1, but is NaN");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.withTimeToLive(Duration.ZERO))
                .withMessageContaining("timeToLive must be from 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.withMaximumSize(-1))
                .withMessageEndingWith("but is -1");
    }

    @Test
    void aKeyMapperIdentifiesOtherKeys() {
        SyncCache<Object, String> cache = caches.cache("a", String.class, DEFAULTS.withKeyMapper(Object::toString));
        cache.put(42, "value");

        assertThat(cache.getIfPresent("42")).isEqualTo("value");
    }

    @Test
    void aModifiedKeyFindsNeitherAnEvictedNorAForeignValue() {
        SyncCache<Object, String> cache = caches.cache("a", String.class);
        List<Integer> list = new ArrayList<>(List.of(1));
        int[] array = {1};
        cache.put(list, "one");
        cache.put(array, "one");

        list.set(0, 2);
        cache.evict(List.of(1));
        list.set(0, 1);
        array[0] = 2;

        assertThat(cache.getIfPresent(list)).isNull();
        assertThat(cache.getIfPresent(array)).isNull();
        assertThat(cache.getIfPresent(new int[] {1})).isEqualTo("one");
    }

    @Test
    void keysWithOneHashCodeAreAllReadFromMemory() {
        SyncCache<Long, String> cache = caches.cache("a", String.class);
        List<Long> keys =
                IntStream.range(0, 200).mapToObj(i -> ((long) i << 32) | i).toList();
        keys.forEach(key -> cache.put(key, key.toString()));

        assertThat(keys).allMatch(key -> key.hashCode() == 0 && key.toString().equals(cache.getIfPresent(key)));
        assertThat(cache.statistics().memoryHits()).isEqualTo(200);
        cache.evictAll(keys);
        assertThat(keys).allMatch(key -> cache.getIfPresent(key) == null);
    }

    @Test
    void aFullCacheKeepsAnEntryThatIsReadOften() {
        SyncCache<String, String> cache = caches.cache("a", String.class, DEFAULTS.withMaximumSize(100));
        IntStream.range(0, 300).forEach(i -> cache.put("earlier " + i, "value"));
        cache.put("hot", "value");
        IntStream.range(0, 20).forEach(i -> cache.getIfPresent("hot"));

        IntStream.range(0, 300).forEach(i -> cache.put("later " + i, "value"));

        assertThat(cache.getIfPresent("hot")).isEqualTo("value");
    }

    @Test
    void trafficKeepsATokenValidBeyondItsLifetime() {
        SyncCache<String, String> cache = caches.cache("a", String.class);
        Miss<String> inDemand = (Miss<String>) cache.lookup("in demand");
        Miss<String> forgotten = (Miss<String>) cache.lookup("forgotten");

        time.advance(Duration.ofMinutes(3));
        cache.lookup("in demand");
        time.advance(Duration.ofMinutes(3));

        assertThat(inDemand.fill("value")).isTrue();
        assertThat(forgotten.fill("value")).isFalse();
    }

    @Test
    void loadsThatNoLongerWaitForEachOtherDoNotEvictEachOther() {
        SyncCache<String, String> cache = caches.cache("a", String.class);
        Miss<String> slow = (Miss<String>) cache.lookup("key");
        time.advance(DEFAULTS.loadWait());
        Miss<String> second = (Miss<String>) cache.lookup("key");
        Miss<String> third = (Miss<String>) cache.lookup("key");

        second.fillOrEvictAsync("second").join();
        slow.fillOrEvictAsync("slow").join();
        third.fillOrEvictAsync("third").join();

        assertThat(cache.getIfPresent("key")).isEqualTo("second");
    }

    @Test
    void aRunningLoaderRenewsItsHold() {
        SyncCache<String, String> cache = caches.cache("a", String.class);
        var unused = cache.getAsync("key", key -> new CompletableFuture<>());

        time.advance(DEFAULTS.loadWait().multipliedBy(5));

        assertThat(cache.lookupAsync("key")).isNotDone();
    }

    @Test
    void aReplyThatAnInvalidationOrGapOvertakesStaysOutOfMemory() {
        SyncCache<String, String> cache = caches.cache("a", String.class);
        CacheKey key = new CacheKey("key", new Address("a", 0, "key"));
        MemoryStripe<Object> stripe = levels(cache).memory.stripe(key.address());
        Content<Object> content = new Content<>("value", 1_000, 1_000, 1_000);
        Watch watch = stripe.watch("key");

        stripe.invalidate("key", 8);
        stripe.keep(key, watch, 7, content);
        assertThat(cache.getIfPresent("key")).isNull();

        stripe.keep(key, watch, 8, content);
        stripe.invalidate("key", 8);
        assertThat(cache.getIfPresent("key")).isEqualTo("value");

        stripe.discardAll();
        stripe.keep(key, watch, 9, content);
        assertThat(cache.getIfPresent("key")).isNull();
    }

    @Test
    void tooManyPendingInvalidationsBecomeAClear() {
        SyncCache<String, String> cache = caches.cache("a", String.class);
        cache.put("last", "old");
        Invalidations invalidations = levels(cache).invalidations;

        IntStream.range(0, 100_100).forEach(i -> invalidations.evictLater(new Address("a", 0, "key " + i)));
        invalidations.evictLater(new Address("a", 0, "last"));

        assertThat(cache.statistics().pendingInvalidations()).isEqualTo(100_001);
        invalidations.deliverAll().join();
        assertThat(cache.getIfPresent("last")).isNull();
        assertThat(cache.mode()).isEqualTo(CacheMode.NORMAL);
    }

    private static Levels<Object> levels(SyncCache<String, String> cache) {
        return ((CopyingCache<String, String>) cache).delegate().levels();
    }
}
