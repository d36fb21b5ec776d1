package io.distsync.sample.cache;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.stereotype.Component;

/** Caches the products with Spring's annotations alone. */
@Component
@EnableCaching
class Products {

    static final String CACHE = "products";

    private final SlowDatabase database;

    Products(SlowDatabase database) {
        this.database = database;
    }

    @Cacheable(CACHE)
    public Product find(String name) {
        return database.select(name);
    }

    @CacheEvict(CACHE)
    public Product raisePrice(String name) {
        return database.addToPrice(name, 10);
    }
}
