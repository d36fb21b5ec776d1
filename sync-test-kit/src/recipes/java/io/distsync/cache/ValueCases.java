package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Values that another node cannot decode exactly, and value classes that differ between two releases. */
@Needs(SHARED_CACHE_LEVEL)
abstract class ValueCases extends CacheTestCase {

    record Before(String name) {}

    record After(String name, int stock) {}

    static final class Access {
        static final Access DENIED = new Access();

        @JsonProperty
        String reason = "denied";
    }

    @Test
    @DisplayName("N9: no node receives a copy of a constant")
    void constantIsNotCopied() {
        SyncCache<Object, Access> writer = cacheOf(Access.class, OPTIONS);
        writer.get(KEY, key -> Access.DENIED);

        assertThat(cacheOf(Access.class, OPTIONS).get(KEY, key -> Access.DENIED))
                .isSameAs(Access.DENIED);
        assertThat(writer.getIfPresent(KEY)).isSameAs(Access.DENIED);
    }

    @Test
    @DisplayName("N27: two releases of a value class both hit, and the first value stays in the store")
    void twoReleasesBothHit() {
        SyncCache<Object, Before> old = cacheOf(Before.class, OPTIONS);
        SyncCache<Object, After> upgraded = cacheOf(After.class, OPTIONS);

        for (int i = 0; i < 100; i++) {
            assertThat(old.get(KEY, key -> counted(() -> new Before("tea")))).isEqualTo(new Before("tea"));
            assertThat(upgraded.get(KEY, key -> counted(() -> new After("tea", 5))))
                    .isEqualTo(new After("tea", 5));
        }

        assertThat(loads).hasValue(2);
        assertThat(cacheOf(Before.class, OPTIONS).getIfPresent(KEY)).isEqualTo(new Before("tea"));
        old.evict(KEY);
        eventually().until(() -> upgraded.getIfPresent(KEY) == null);
    }

    @Test
    @DisplayName("N27: a load beside the value of another release is dropped if an eviction has overtaken it")
    void overtakenLoadBesideAnotherRelease() {
        SyncCache<Object, Before> old = cacheOf(Before.class, OPTIONS);
        SyncCache<Object, After> upgraded = cacheOf(After.class, OPTIONS);
        old.get(KEY, key -> new Before("tea"));
        Miss<After> miss = (Miss<After>) upgraded.lookup(KEY);

        old.evict(KEY);
        old.get(KEY, key -> new Before("tea")); // The same bytes, because only the stock has changed.

        assertThat(miss.fill(new After("tea", 5))).isFalse();
        assertThat(upgraded.getIfPresent(KEY)).isNull();
    }

    @Test
    @DisplayName("N27: a refresh beside the value of another release leaves that value in the store")
    void refreshBesideAnotherRelease() {
        cacheOf(Before.class, OPTIONS).get(KEY, key -> new Before("tea"));
        CacheNodes.Node node = node();
        SyncCache<Object, After> upgraded = node.caches.cache(
                nodes().cacheName + " typed",
                After.class,
                OPTIONS.withTimeToLive(Duration.ofHours(100)).withJitter(0).withRefreshAhead(0.5));
        upgraded.get(KEY, key -> new After("tea", 5));

        node.advance(Duration.ofHours(60));

        eventually().until(() -> new After("tea", 6).equals(upgraded.get(KEY, key -> new After("tea", 6))));
        assertThat(cacheOf(Before.class, OPTIONS).getIfPresent(KEY)).isEqualTo(new Before("tea"));
    }

    private <V> V counted(Supplier<V> row) {
        loads.incrementAndGet();
        return row.get();
    }
}
