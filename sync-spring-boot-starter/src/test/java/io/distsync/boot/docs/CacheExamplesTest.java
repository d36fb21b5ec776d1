package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.transaction.annotation.Transactional;

/** Runs the examples of docs/recipes/caches.md. */
class CacheExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ProductRepository repository = new ProductRepository();

    @Test
    void annotationsCacheAndEvict() {
        ApplicationContextRunner node = nodes.contexts()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
                .withPropertyValues("sync.cache.enabled=true")
                .withBean(Catalog.class, repository);
        node.run(context -> {
            Catalog catalog = context.getBean(Catalog.class);
            Product first = catalog.find(1).orElseThrow();
            assertThat(catalog.find(1).orElseThrow()).isEqualTo(first);
            assertThat(repository.queries).isEqualTo(1);

            node.run(other -> other.getBean(Catalog.class).save(new Product(1, "green tea")));
            eventually().untilAsserted(() -> assertThat(catalog.find(1)).contains(new Product(1, "green tea")));
        });
    }

    @Test
    void cacheWorksWithoutSpring() {
        try (SyncService service = nodes.node();
                SyncCaches others = SyncCaches.using(nodes.node())) {
            SyncCache<Long, Product> elsewhere = others.cache("products", Product.class, CacheOptions.defaults());
            Supplier<Product> read =
                    () -> elsewhere.get(1L, id -> repository.findById(id).orElseThrow());
            eventually().untilAsserted(() -> {
                Product loaded = read.get();
                assertThat(read.get()).isSameAs(loaded);
            });

            try (SyncCaches caches = SyncCaches.using(service)) {
                CacheOptions options = CacheOptions.defaults().withTimeToLive(Duration.ofMinutes(30));
                SyncCache<Long, Product> products = caches.cache("products", Product.class, options);

                Product tea = products.get(1L, id -> repository.findById(id).orElse(null));
                repository.save(new Product(tea.id(), "green tea"));
                products.evict(1L);
            }

            eventually().until(() -> read.get().name().equals("green tea"));
        }
    }

    record Product(long id, String name) {}

    @EnableCaching
    static class Catalog {
        private final ProductRepository repository;

        Catalog(ProductRepository repository) {
            this.repository = repository;
        }

        @Cacheable("products")
        public Optional<Product> find(long id) {
            return repository.findById(id);
        }

        @Transactional
        @CacheEvict(cacheNames = "products", key = "#product.id")
        public void save(Product product) {
            repository.save(product);
        }
    }

    static final class ProductRepository {
        private final Map<Long, Product> rows = new HashMap<>(Map.of(1L, new Product(1, "tea")));
        private int queries;

        Optional<Product> findById(long id) {
            queries++;
            return Optional.ofNullable(rows.get(id)).map(row -> new Product(row.id(), row.name()));
        }

        void save(Product product) {
            rows.put(product.id(), product);
        }
    }
}
