package io.distsync.benchmarks.cache;

import java.io.Serializable;
import java.util.concurrent.atomic.AtomicLongArray;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;

/** A cached repository. Its database is an array of versions, so only the cache takes time. */
@EnableCaching
class Items {

    record Item(int id, long version, String text) implements Serializable {}

    private AtomicLongArray database = new AtomicLongArray(0);

    public void connect(AtomicLongArray shared) {
        database = shared;
    }

    @Cacheable(CacheNodes.NAME)
    public Item find(int id) {
        return new Item(id, database.get(id), CacheNodes.VALUE);
    }

    @CacheEvict(CacheNodes.NAME)
    public void change(int id) {
        database.incrementAndGet(id);
    }
}
