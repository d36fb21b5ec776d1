package io.distsync.sample.cache;

import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheStatistics;
import io.distsync.cache.SyncCache;
import io.distsync.sample.InvalidInputException;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.cache.CacheManager;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API of the cache panel. */
@RestController
@RequestMapping("/api/cache")
final class CacheController {

    private final Products products;
    private final SyncCache<?, ?> cache;
    private final TimeSource time;

    CacheController(Products products, CacheManager caches, TimeSource time) {
        this.products = products;
        this.cache = (SyncCache<?, ?>)
                Objects.requireNonNull(caches.getCache(Products.CACHE)).getNativeCache();
        this.time = time;
    }

    @GetMapping
    CacheView view() {
        CacheStatistics counts = cache.statistics();
        return new CacheView(
                cache.mode(), SlowDatabase.PRODUCTS, counts.memoryHits(), counts.storeHits(), counts.misses());
    }

    @GetMapping("/products/{name}")
    Reading read(@PathVariable String name) {
        long startNanos = time.nanos();
        Product product = products.find(known(name));
        return new Reading(product, TimeUnit.NANOSECONDS.toMicros(time.nanos() - startNanos));
    }

    @PostMapping("/products/{name}/raise")
    Product raise(@PathVariable String name) {
        return products.raisePrice(known(name));
    }

    private static String known(String name) {
        if (!SlowDatabase.PRODUCTS.contains(name)) {
            throw new InvalidInputException("name", "'name' must be one of " + SlowDatabase.PRODUCTS + ".");
        }
        return name;
    }

    record CacheView(CacheMode mode, List<String> products, long memoryHits, long storeHits, long misses) {}

    record Reading(Product product, long micros) {}
}
