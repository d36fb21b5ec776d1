package io.distsync.sample.cache;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Stands in for a database that all nodes share. Its rows are in a shared map, and each query takes 300 ms. */
@Component
class SlowDatabase {

    static final List<String> PRODUCTS = List.of("tea", "coffee", "cocoa");

    private static final long QUERY_MILLIS = 300;
    private static final long INITIAL_CENTS = 250;
    private static final Topic<Long> PRICES =
            Topic.of("product-prices", Long.class).withInitial(() -> INITIAL_CENTS);

    private final SyncService sync;

    SlowDatabase(SyncService sync) {
        this.sync = sync;
    }

    /** Reads the row before the delay, so that a change can overtake the query. */
    Product select(String name) {
        try (SyncMap<Long> prices = sync.map(PRICES)) {
            Product row =
                    new Product(name, prices.get(name).map(Versioned::value).orElse(INITIAL_CENTS));
            return new CompletableFuture<Product>()
                    .completeOnTimeout(row, QUERY_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    Product addToPrice(String name, long cents) {
        try (SyncMap<Long> prices = sync.map(PRICES)) {
            return new Product(name, prices.update(name, price -> price + cents).value());
        }
    }
}
