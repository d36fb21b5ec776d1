package io.distsync.cache;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.CacheLookup.Miss;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Caches that return copies. */
abstract class CopyCases extends CacheTestCase {

    private static final CacheOptions COPIES = OPTIONS.withCopyValues(true);

    static final class Product {
        public String name = "tea";
    }

    static final class Login implements Serializable {
        public String name = "ann";

        @JsonIgnore
        String password = "";
    }

    static final class Session {
        public String name = "ann";

        @JsonIgnore
        @Nullable
        Object connection;

        static Session open() {
            Session session = new Session();
            session.connection = new Object();
            return session;
        }
    }

    record Ticket(String name) {
        static final AtomicBoolean EXPIRED = new AtomicBoolean();

        Ticket {
            if (name.equals("early") && EXPIRED.get()) {
                throw new IllegalArgumentException("expired");
            }
        }
    }

    @Test
    @DisplayName("N21: no caller sees the changes of another, whichever call has stored or read the value")
    void changesStayWithTheirCaller() {
        assertIsolated(cacheOf(Product.class, COPIES));
    }

    @Test
    @DisplayName("N21: a mutable value is copied by default, also on another node")
    void mutableValueIsCopiedByDefault() {
        assertIsolated(cacheOf(Product.class, OPTIONS));

        SyncCache<Object, Product> other = cacheOf(Product.class, OPTIONS);
        requireNonNull(other.get(0, key -> new Product())).name = "changed";
        assertThat(requireNonNull(other.get(0, key -> new Product())).name).isEqualTo("tea");
    }

    @Test
    @DisplayName("N21: an immutable value is not copied by default")
    void immutableValueIsNotCopied() {
        assertNotCopied(cacheOf(Ticket.class, OPTIONS), new Ticket("late"));
    }

    @Test
    @DisplayName("N21: a value that cannot be copied is still cached by default")
    void uncopyableValueIsCachedByDefault() {
        assertNotCopied(cacheOf(Session.class, OPTIONS), Session.open());
    }

    @Test
    @DisplayName("N21: copies can be turned off")
    void copiesCanBeTurnedOff() {
        assertNotCopied(cacheOf(Product.class, OPTIONS.withCopyValues(false)), new Product());
    }

    private static <V> void assertNotCopied(SyncCache<Object, V> cache, V value) {
        cache.get(KEY, key -> value);
        assertThat(cache.getIfPresent(KEY)).isSameAs(value);
    }

    private static void assertIsolated(SyncCache<Object, Product> cache) {
        List<BiConsumer<Object, Product>> writes = List.of(
                cache::put,
                cache::putIfAbsent,
                (key, value) -> cache.putAsync(key, value).join(),
                (key, value) -> cache.get(key, missing -> value),
                (key, value) ->
                        cache.getAsync(key, missing -> completedFuture(value)).join(),
                (key, value) -> cache.getAll(List.of(key), missing -> Map.of(key, value)),
                (key, value) -> miss(cache, key).fill(value),
                (key, value) -> miss(cache, key).fillOrEvictAsync(value).join(),
                (key, value) -> miss(cache, key).putAsync(value).join());
        List<Function<Object, @Nullable Product>> reads = List.of(
                cache::getIfPresent,
                key -> cache.get(key, missing -> null),
                key -> cache.getAsync(key, missing -> new CompletableFuture<>()).join(),
                key -> cache.getAll(List.of(key), missing -> Map.of()).get(key),
                key -> ((Hit<Product>) cache.lookup(key)).value(),
                key -> ((Hit<Product>) cache.lookupNow(key)).value(),
                key -> ((Hit<Product>) cache.lookupAsync(key).join()).value(),
                key -> requireNonNull(cache.putIfAbsent(key, new Product())).value(),
                cache::getIfPresent);

        for (int key = 0; key < writes.size(); key++) {
            Product own = new Product();
            writes.get(key).accept(key, own);
            own.name = "changed";
            for (Function<Object, @Nullable Product> read : reads) {
                Product product = requireNonNull(read.apply(key));
                assertThat(product.name).isEqualTo("tea");
                product.name = "changed";
            }
        }
    }

    @Test
    @DisplayName("N21: a serializable value that the format would change is copied in memory")
    void serializableValueIsCopiedInMemory() {
        SyncCache<Object, Login> cache = cacheOf(Login.class, COPIES);
        Login own = new Login();
        own.password = "secret";
        cache.put(KEY, own);

        own.password = "erased";
        requireNonNull(cache.getIfPresent(KEY)).password = "erased";

        assertThat(requireNonNull(cache.getIfPresent(KEY)).password).isEqualTo("secret");
        assertThat(cacheOf(Login.class, COPIES).getIfPresent(KEY)).isNull();
    }

    @Test
    @DisplayName("N21: a value that cannot be copied is not cached, and each caller loads its own")
    void uncopyableValueIsNotCached() {
        SyncCache<Object, Session> cache = cacheOf(Session.class, COPIES);
        Session first = Session.open();
        Session second = Session.open();
        CompletableFuture<Session> loaded = new CompletableFuture<>();
        CompletableFuture<@Nullable Session> leading = cache.getAsync(KEY, key -> loaded);
        CompletableFuture<@Nullable Session> joining = cache.getAsync(KEY, key -> completedFuture(second));

        loaded.complete(first);

        assertThat(leading.join()).isSameAs(first);
        assertThat(joining.join()).isSameAs(second);
        assertThat(cache.getAll(List.of(KEY), keys -> Map.of(KEY, first))).containsEntry(KEY, first);
        assertThat(cache.getEntry(KEY)).isNull();
        cache.put(KEY, null);
        cache.put(KEY, first);
        assertThat(cache.getEntry(KEY)).isNull();
    }

    @Test
    @DisplayName("N21: a value that can no longer be decoded is a miss")
    void failedCopyIsAMiss() {
        SyncCache<Object, Ticket> cache = cacheOf(Ticket.class, COPIES);
        Ticket.EXPIRED.set(false);
        cache.put(1, new Ticket("early"));
        cache.put(2, new Ticket("early"));

        Ticket.EXPIRED.set(true);

        assertThat(cache.lookup(1)).isInstanceOf(Miss.class);
        assertThat(cache.get(2, key -> new Ticket("late"))).isEqualTo(new Ticket("late"));
    }

    private static Miss<Product> miss(SyncCache<Object, Product> cache, Object key) {
        return (Miss<Product>) cache.lookup(key);
    }
}
