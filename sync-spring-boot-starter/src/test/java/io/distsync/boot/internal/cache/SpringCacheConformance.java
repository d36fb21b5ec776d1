package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.internal.cache.Prices.Form;
import io.distsync.boot.internal.cache.Prices.Price;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NullValue;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;

/** The cases for Spring's cache annotations and its {@link Cache} interface. Every backend passes them. */
abstract class SpringCacheConformance extends CacheCopyConformance {

    @ParameterizedTest
    @EnumSource
    @DisplayName("N12: the result of a method that an eviction has overtaken is not cached")
    void overtakenResultIsNotCached(Form form) {
        Price overtaken = form.read(prices(0), key, () -> {
            Price row = select();
            update(NEW);
            prices(1).evict(key);
            return row;
        });

        assertThat(overtaken).isEqualTo(OLD);
        assertAllNodesRead(NEW, prices -> form.read(prices, key, this::select));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"FUTURE", "MONO", "FLUX"})
    @DisplayName("N12: the call after an overtaken method returns no older value")
    void resultsDoNotGoBackwards(Form form) {
        Price overtaken = Objects.requireNonNull(form.read(prices(0), key, () -> {
            prices(0).evict(key);
            Prices.start(() -> form.read(prices(0), key, this::select)).join();
            return update(NEW); // The eviction for this change is still to come.
        }));

        assertThat(form.read(prices(0), key, this::select)).isIn(overtaken, NEW);
    }

    @Test
    @DisplayName("N12: a method that puts its own result leaves it cached, even if it lacks equals")
    void resultThatTheMethodHasPutStaysCached() {
        prices(0).any(key, () -> {
            Offer offer = new Offer();
            cache(0).put(key, offer);
            return offer;
        });

        assertThat(cache(0).get(key)).isNotNull();
    }

    private static final class Offer {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("N12: an asynchronous method runs on the thread of its caller")
    void asynchronousMethodRunsOnItsCaller(boolean isSync) {
        for (int i = 0; i < 20; i++) {
            String own = key + "/" + i;
            assertThat((isSync ? prices(0).syncThread(own) : prices(0).thread(own)).join())
                    .isEqualTo(Thread.currentThread().getName());
        }
    }

    @Test
    @DisplayName("N19: a write removes the entries of the same number or UUID in other types")
    void writeReachesTheOtherTypesOfItsKey() {
        UUID id = UUID.randomUUID();
        for (List<Object> keys :
                List.<List<Object>>of(List.of(7L, 7), List.of(8L, "8"), List.of("9", 9L), List.of(id, id.toString()))) {
            update(OLD);
            assertAllNodesRead(OLD, prices -> prices.plain(keys.get(0), this::select));
            update(NEW);
            prices(0).evict(keys.get(1));
            assertAllNodesRead(NEW, prices -> prices.plain(keys.get(0), this::select));

            prices(0).put(keys.get(1), update(OLD));
            assertAllNodesRead(OLD, prices -> prices.plain(keys.get(0), this::select));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "SYNC", "OPTIONAL", "SYNC_FUTURE", "SYNC_MONO"})
    @DisplayName("N12: one hundred concurrent callers share one call of the method")
    void concurrentCallersShareOneCall(Form form) {
        int nodeCount = sharesValues() && !form.name().startsWith("SYNC_") ? nodes.size() : 1;
        AtomicInteger calls = new AtomicInteger();
        Set<Thread> callers = ConcurrentHashMap.newKeySet();
        Supplier<Price> body = () -> {
            calls.incrementAndGet();
            eventually()
                    .untilAsserted(() ->
                            assertThat(callers).hasSize(100).noneMatch(it -> it.getState() == Thread.State.RUNNABLE));
            return OLD;
        };

        List<CompletableFuture<Price>> results = IntStream.range(0, 100)
                .mapToObj(i -> Prices.start(() -> {
                    callers.add(Thread.currentThread());
                    return form.read(prices(i % nodeCount), key, body);
                }))
                .toList();

        assertThat(results.stream().map(CompletableFuture::join)).containsOnly(OLD);
        assertThat(calls).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N12: a method that fails does not delay the next caller")
    void failureEndsTheLoad(Form form) {
        assertThatThrownBy(() -> form.read(prices(0), key, () -> {
                    throw new IllegalStateException("no database");
                }))
                .hasMessageContaining("no database");

        assertThat(form.read(prices(0), key, this::select)).isEqualTo(OLD);
        assertThat(form.read(prices(0), key, () -> NEW)).isEqualTo(OLD);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N12: an empty result is cached until its eviction")
    void emptyResultIsCached(Form form) {
        assertThat(form.read(prices(0), key, () -> null)).isNull();
        assertThat(form.read(prices(0), key, this::select)).isNull();

        prices(0).evictReactively(key).block();

        assertThat(form.read(prices(0), key, this::select)).isEqualTo(OLD);
    }

    @Test
    @DisplayName("N12: a put after a result that was not cached reaches all nodes")
    void putAfterVetoedResultIsAWrite() {
        prices(0).plain(key, () -> new Price(0));
        assertThat(read(prices(1))).isEqualTo(OLD);

        prices(0).put(key, update(NEW));

        assertAllNodesRead(NEW, this::read);
    }

    @Test
    @DisplayName("N23: of two puts in the opposite order to the database, the last to arrive wins until an eviction")
    void putsInOppositeOrderConverge() {
        assertThat(prices(0).readSettling(key, this::select)).isEqualTo(OLD);
        prices(0).putSettling(key, () -> {
            Price first = update(OLD);
            prices(1).putSettling(key, () -> update(NEW));
            // Without shared values, a late invalidation would also remove the value of the second put.
            assertAllNodesRead(NEW, prices -> prices.readSettling(key, this::select));
            return first;
        });

        Cache other = nodes.get(1).getBean(SyncCacheManager.class).getCache(Prices.SETTLING);
        assertThat(prices(0).readSettling(key, this::select)).isEqualTo(OLD);
        eventually()
                .untilAsserted(() -> assertThat(other.get(key, Price.class)).isEqualTo(sharesValues() ? OLD : null));

        prices(0).evictSettling(key);

        assertAllNodesRead(NEW, prices -> prices.readSettling(key, this::select));
    }

    @Test
    @DisplayName("N12: a hand-written put of an overtaken value expires early")
    void overtakenHandWrittenPutExpiresEarly() {
        Cache cache = nodes.get(0).getBean(SyncCacheManager.class).getCache(Prices.SETTLING);
        assertThat(cache.get(key)).isNull();
        update(NEW);
        prices(1).evictSettling(key);

        cache.put(key, OLD);

        assertAllNodesRead(NEW, prices -> prices.readSettling(key, this::select));
    }

    @Test
    @DisplayName("N12: a hand-written put after a miss reaches all nodes")
    void handWrittenPutAfterMissIsAWrite() {
        assertThat(cache(0).get(key)).isNull();
        read(prices(1));

        cache(0).put(key, update(NEW));

        assertAllNodesRead(NEW, this::read);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N12: nested methods with the same key do not wait for each other")
    void nestedCallDoesNotWaitForItself(Form inner) {
        assertThat(prices(0).plain(key, () -> inner.read(prices(0), key, this::select)))
                .isEqualTo(OLD);
    }

    @Test
    @DisplayName("N12: composite keys identify the same entry on all nodes")
    void compositeKeysAreSharedByValue() {
        Supplier<Object> composite = () -> new SimpleKey(
                key,
                new int[] {1},
                null,
                OLD,
                LocalDate.EPOCH,
                Set.of(1, 2),
                PageRequest.of(1, 5, Sort.by("name")),
                Locale.UK,
                "x".repeat(5_000));
        prices(0).plain(composite.get(), this::select);
        assertThat(prices(1).plain(composite.get(), () -> NEW)).isEqualTo(sharesValues() ? OLD : NEW);

        update(NEW);
        prices(1).evict(composite.get());

        assertAllNodesRead(NEW, prices -> prices.plain(composite.get(), this::select));
    }

    @Test
    @DisplayName("N12: keys that print alike have separate entries")
    void similarKeysDoNotCollide() {
        List<Object> keys = List.of(
                "1",
                1,
                1L,
                List.of(1),
                new int[] {1},
                SimpleKey.EMPTY,
                new SimpleKey("a,b", "c"),
                new SimpleKey("a", "b,c"),
                Date.from(Instant.ofEpochMilli(1)),
                Date.from(Instant.ofEpochMilli(2)));
        for (int i = 0; i < keys.size(); i++) {
            Price own = new Price(i + 1L);
            assertThat(prices(0).plain(keys.get(i), () -> own)).isEqualTo(own);
        }
    }

    @Test
    @DisplayName("N12: a value that cannot be encoded is cached in memory")
    void unencodableValueStaysInMemory() {
        Object value = new Object();

        assertThat(cache(0).get(key, () -> value)).isSameAs(value);
        assertThat(cache(0).get(key, Object.class)).isSameAs(value);
    }

    @Test
    @DisplayName("N12: the reads of the Cache interface distinguish null from a miss")
    void readsFollowTheContract() {
        Cache cache = cache(0);
        IOException failure = new IOException();
        assertThat(cache.get(key)).isNull();
        assertThat(Objects.requireNonNull(cache.retrieve(key)).join()).isNull();
        assertThatThrownBy(() -> cache.get(key, () -> {
                    throw failure;
                }))
                .isInstanceOf(Cache.ValueRetrievalException.class)
                .cause()
                .isSameAs(failure);

        cache.put(key, null);
        assertThat(cache.get(key)).isEqualTo(new SimpleValueWrapper(null));
        assertThat(cache.get(key, () -> NEW)).isNull();
        assertThat(Objects.requireNonNull(cache.retrieve(key)).join()).isEqualTo(new SimpleValueWrapper(null));

        cache.put(key, OLD);
        assertThat(cache.get(key, Price.class)).isEqualTo(OLD);
        assertThatIllegalStateException().isThrownBy(() -> cache.get(key, String.class));
    }

    @Test
    @DisplayName("N12: Spring's NullValue reads as null")
    void nullValueReadsAsNull() {
        Cache cache = cache(0);
        cache.put(List.of(key, 0), NullValue.INSTANCE);
        cache.putIfAbsent(List.of(key, 1), NullValue.INSTANCE);
        cache.get(List.of(key, 2), () -> NullValue.INSTANCE);
        cache.retrieve(List.of(key, 3), () -> CompletableFuture.completedFuture(NullValue.INSTANCE))
                .join();
        prices(0).any(List.of(key, 4), () -> NullValue.INSTANCE);

        assertThat(IntStream.range(0, 5).mapToObj(i -> cache.get(List.of(key, i))))
                .allSatisfy(
                        entry -> assertThat(Objects.requireNonNull(entry).get()).isNull());
    }

    @Test
    @DisplayName("N26: a constant of the class with the cached method is the same object on all nodes")
    void constantOfTheServiceKeepsItsIdentity() {
        assertThat(prices(0).verdict(key)).isSameAs(Prices.UNDECIDED);
        assertThat(prices(1).verdict(key)).isSameAs(Prices.UNDECIDED);
    }

    @Test
    @DisplayName("N12: the conditional writes of the Cache interface report the previous entry")
    void conditionalWritesFollowTheContract() {
        Cache cache = cache(0);
        assertThat(cache.putIfAbsent(key, OLD)).isNull();
        assertThat(cache.putIfAbsent(key, NEW)).isEqualTo(new SimpleValueWrapper(OLD));
        assertThat(cache.evictIfPresent(key)).isTrue();
        assertThat(cache.evictIfPresent(key)).isFalse();

        cache.put(key, OLD);
        eventually().untilAsserted(() -> assertThat(cache.get(key)).isNotNull());
        assertThat(cache.invalidate()).isTrue();
        assertThat(cache.get(key)).isNull();
    }
}
