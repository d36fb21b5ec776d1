package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.CacheStore;
import io.distsync.cache.CacheNodes.Node;
import io.distsync.cache.SampleKeys.Email;
import io.distsync.cache.SampleKeys.Entity;
import io.distsync.cache.SampleKeys.Tenant;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.internal.deployment.Disagreements;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Keys whose fields do not determine their equality. */
abstract class KeyCases extends CacheTestCase {

    private final Object ours = new Tenant("ours").new Row(1);
    private final Object theirs = new Tenant("theirs").new Row(1);

    @Test
    @DisplayName("N19: unequal keys with the same fields never return each other's value")
    void unequalKeysWithTheSameFields() {
        Node node = node();
        Node other = node();

        assertThat(node.cache.get(ours, key -> "ours")).isEqualTo("ours");
        assertThat(other.cache.get(theirs, key -> "theirs")).isEqualTo("theirs");
        assertThat(node.cache.getIfPresent(theirs)).isNull();
        assertThat(node.cache.getIfPresent(ours)).isEqualTo("ours");
        assertThat(node.cache.get(theirs, key -> "theirs")).isEqualTo("theirs");

        other.cache.evict(theirs);
        eventually().until(() -> node.cache.getIfPresent(theirs) == null);
    }

    @Test
    @DisplayName("N19: unequal keys with the same fields do not share a load")
    void unequalKeysDoNotShareALoad() {
        Node node = node();
        CompletableFuture<String> loaded = new CompletableFuture<>();
        CompletableFuture<@Nullable String> first = node.cache.getAsync(ours, key -> loaded);
        CompletableFuture<@Nullable String> second =
                node.cache.getAsync(theirs, key -> CompletableFuture.completedFuture("theirs"));

        loaded.complete("ours");

        assertThat(first.join()).isEqualTo("ours");
        assertThat(second.join()).isEqualTo("theirs");
    }

    @Test
    @DisplayName("N19: an eviction reaches an equal key that differs in a field, and no other key")
    void evictionReachesAnEqualKey() {
        Node reader = node();
        reader.cache.get(new Entity(1, "tea"), this::load);
        reader.cache.get(new Entity(2, "milk"), this::load);

        node().cache.evict(new Entity(1, "green tea"));

        eventually().until(() -> reader.cache.getIfPresent(new Entity(1, "tea")) == null);
        assertThat(reader.cache.getIfPresent(new Entity(2, "milk"))).isEqualTo("old");
    }

    @Test
    @DisplayName("N19: each kind of write reaches an equal key with another spelling")
    void writesReachAnotherSpelling() {
        Node writer = node();
        List<Consumer<Object>> writes = List.of(
                writer.cache::evict,
                key -> writer.cache.evictAll(List.of(key)),
                key -> writer.cache.put(key, "new"),
                key -> ((CacheLookup.Miss<String>) writer.cache.lookupNow(key))
                        .putAsync("new")
                        .join());
        for (int i = 0; i < writes.size(); i++) {
            Node reader = node();
            Email read = new Email("Ann" + i);
            reader.cache.get(read, this::load);

            writes.get(i).accept(new Email("ann" + i));

            eventually().until(() -> !"old".equals(reader.cache.getIfPresent(read)));
        }
    }

    record Query(long id) {}

    @Test
    @DisplayName("N19: an eviction with another version of a key class is reported")
    void changedKeyClass() {
        Node node = node();
        node.cache.get(new Query(1), this::load);
        CacheStore other = ((CopyingCache<?, ?>) node().cache)
                .delegate()
                .levels()
                .memory
                .context
                .store();
        String id = Query.class.getName() + "(Long(1),eu)";

        other.evict(
                List.of(new CacheStore.Address(nodes().cacheName, KeyIds.stripe(id, other.stripes()), id)),
                Duration.ZERO);

        eventually()
                .untilAsserted(() -> assertThat(Disagreements.of(node.backend).messages())
                        .singleElement()
                        .asString()
                        .contains(Query.class.getName(), "other fields", "Clear the cache"));
    }
}
