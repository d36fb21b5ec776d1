package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.docs.CacheExamplesTest.Example.CachingConfiguration;
import io.distsync.boot.docs.CacheExamplesTest.Example.Catalog;
import io.distsync.boot.docs.CacheExamplesTest.Example.Offer;
import io.distsync.boot.docs.CacheExamplesTest.Example.OfferQuery;
import io.distsync.boot.docs.CacheExamplesTest.Example.Offers;
import io.distsync.boot.docs.CacheExamplesTest.Example.Product;
import io.distsync.boot.docs.CacheExamplesTest.Example.ProductLookup;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Runs the examples of caches.md and cache-keys-and-values.md in docs/recipes. */
class CacheExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ProductRepository repository = new ProductRepository();

    private final ApplicationContextRunner node = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withPropertyValues("sync.cache.enabled=true")
            .withBean(ProductRepository.class, () -> repository)
            .withUserConfiguration(CachingConfiguration.class, Catalog.class, ProductLookup.class, Offers.class);

    @Test
    void annotationsCacheAndEvict() {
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
    void injectedCachesLoadOnceAndEvictOnAllNodes() {
        node.run(context -> {
            ProductLookup lookup = context.getBean(ProductLookup.class);
            assertThat(lookup.find(1)).contains(new Product(1, "tea"));
            assertThat(lookup.find(1)).contains(new Product(1, "tea"));
            assertThat(repository.queries).isEqualTo(1);
            assertThat(lookup.find(2)).isEmpty();

            node.run(other -> other.getBean(ProductLookup.class).save(new Product(1, "green tea")));
            eventually().untilAsserted(() -> assertThat(lookup.find(1)).contains(new Product(1, "green tea")));
        });
    }

    @Test
    void equalRecordsAreOneKeyAndEachCallerReceivesItsOwnList() {
        node.run(context -> {
            Offers offers = context.getBean(Offers.class);
            List<Offer> first = offers.find(new OfferQuery("tea", 1));
            first.clear();

            assertThat(offers.find(new OfferQuery("tea", 1))).containsExactly(new Offer("tea", 100));
            assertThat(offers.find(new OfferQuery("tea", 1))).isNotSameAs(offers.find(new OfferQuery("tea", 1)));
            assertThat(cachedOffers(context, new OfferQuery("tea", 1))).isNotNull();

            offers.changed(new OfferQuery("tea", 1));
            assertThat(cachedOffers(context, new OfferQuery("tea", 1))).isNull();
        });
    }

    private static Cache.@Nullable ValueWrapper cachedOffers(ApplicationContext context, OfferQuery query) {
        return context.getBean(CacheManager.class).getCache("offers").get(query);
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

    /** In an interface, the classes of the pages need no modifier. */
    interface Example {

        record Product(long id, String name) {}

        @Configuration
        @EnableCaching
        class CachingConfiguration {}

        @Service
        class Catalog {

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

        @Service
        class ProductLookup {

            private final ProductRepository repository;
            private final SyncCache<Long, Product> cache;

            ProductLookup(ProductRepository repository, SyncCaches caches) {
                CacheOptions options = CacheOptions.defaults().withTimeToLive(Duration.ofMinutes(30));
                this.repository = repository;
                this.cache = caches.cache("product-lookup", Product.class, options);
            }

            Optional<Product> find(long id) {
                Product product = cache.get(id, key -> repository.findById(key).orElse(null));
                return Optional.ofNullable(product);
            }

            void save(Product product) {
                repository.save(product);
                cache.evict(product.id());
            }
        }

        record OfferQuery(String item, int page) {}

        record Offer(String item, long cents) {}

        @Service
        class Offers {

            @Cacheable("offers")
            public List<Offer> find(OfferQuery query) {
                List<Offer> offers = new ArrayList<>();
                offers.add(new Offer(query.item(), 100)); // stands for a database query
                return offers;
            }

            @CacheEvict("offers")
            public void changed(OfferQuery query) {}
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
