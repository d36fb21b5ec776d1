package io.distsync.boot.internal.cache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.internal.cache.Drafts.Draft;
import io.distsync.boot.internal.cache.Drafts.Form;
import java.nio.ByteBuffer;
import java.text.NumberFormat;
import java.time.Clock;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.json.JsonMapper;

/** Tests mutable values in Spring's caches without {@code copy-values}. */
class DefaultCopiesTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withUserConfiguration(CachingNodes.Caching.class, Drafts.class)
            .withPropertyValues("sync.cache.enabled=true");

    @Test
    void eachCallerChangesItsOwnCopy() {
        contexts.run(context -> {
            Drafts drafts = context.getBean(Drafts.class);
            for (Form form : Form.values()) {
                for (String row : List.of("stored", "reloaded", "reloaded")) {
                    form.read(drafts, form, () -> new Draft(row), draft -> {
                        assertThat(draft.text).as(form.name()).isEqualTo("stored");
                        draft.text = "changed";
                    });
                }
            }
            drafts.user("ann").eraseCredentials();
            assertThat(drafts.user("ann").getPassword()).isEqualTo("secret");
        });
    }

    @Test
    void collectionIsCopiedWithoutItsImmutableElements() {
        contexts.run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("names");
            String tea = "tea";
            for (Object own : List.of(
                    new ArrayList<>(List.of(tea)), new HashSet<>(List.of(tea)), new HashMap<>(Map.of(1, tea)))) {
                cache.put(1, own);
                elementsOf(own).clear();
                elementsOf(read(cache)).clear();

                assertThat(read(cache)).hasSameClassAs(own);
                assertThat(elementsOf(read(cache))).singleElement().isSameAs(tea);
            }

            List<String> unmodifiable = Collections.unmodifiableList(new ArrayList<>(List.of(tea)));
            cache.put(1, unmodifiable);
            assertThat(read(cache)).isSameAs(unmodifiable);
        });
    }

    /** Changes the value after the put and after a hit, and expects the next hit to show neither change. */
    private <T> void assertIsolated(T value, Consumer<T> change) {
        contexts.run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("values");
            String original = value.toString();
            cache.put(1, value);
            change.accept(value);
            assertThat(value.toString()).isNotEqualTo(original);
            change.accept(requireNonNull(cache.get(1, () -> value)));

            assertThat(original.equals(read(cache).toString())).as("unchanged").isTrue();
        });
    }

    @Test
    void rowsOfJdbcTemplateAreCopied() {
        List<Map<String, Object>> rows =
                new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:")).queryForList("select 'tea' as name");

        assertIsolated(rows, all -> requireNonNull(all.get(0).put("name", "changed")));
    }

    @Test
    void valueAboveTheSizeLimitIsCopied() {
        List<Map<String, String>> large = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            large.add(new HashMap<>(Map.of("text", i + "x".repeat(1_000))));
        }

        assertIsolated(large, all -> all.get(7).clear());
    }

    @Test
    void jsonTreeIsCopied() {
        assertIsolated(
                JsonMapper.shared().readTree("{\"a\": {\"b\": [1]}}"),
                tree -> tree.withArray("/a/b").add(2));
    }

    @Test
    void containersOfAnyClassAreCopied() {
        assertIsolated(new LinkedMultiValueMap<>(Map.of("a", new ArrayList<>(List.of(1)))), map -> map.add("a", 2));
        assertIsolated(new TreeSet<>(Comparator.comparing(String::length)), set -> set.add("a"));
        assertIsolated(new LinkedHashMap<>(1, 1, true), map -> map.put("a", 1));
        assertIsolated(new HttpHeaders(), headers -> headers.add("a", "b"));
    }

    @Test
    void entriesOfAMapAreCopied() {
        Map<String, List<Integer>> map = new HashMap<>(Map.of("a", new ArrayList<>()));

        assertIsolated(
                List.copyOf(map.entrySet()),
                entries -> entries.get(0).getValue().add(1));
    }

    @Test
    void buffersAreCopied() {
        assertIsolated(new StringBuilder("a"), text -> text.append('b'));
        assertIsolated(ByteBuffer.allocate(8), bytes -> bytes.putInt(1));
    }

    @Test
    void objectWithAFormatOrAClockIsCopied() {
        for (Object part :
                List.of(Clock.systemUTC(), DateTimeFormatter.ISO_DATE, NumberFormat.getInstance(Locale.ROOT))) {
            Node node = new Node();
            node.part = part;
            assertIsolated(node, each -> each.count++);
        }
    }

    @Test
    void deepGraphIsCopiedWithItsTransientFields() {
        Node root = new Node();
        Node last = root;
        for (int i = 0; i < 20_000; i++) {
            last.next = new Node();
            last.next.parent = last;
            last = last.next;
        }
        assertIsolated(root, each -> {
            assertThat(requireNonNull(each.next).parent).isSameAs(each);
            assertThat(each.next.lookup).containsExactly("a");
            each.count++;
        });
    }

    @Test
    void copyHasTheContentOfItsOriginal() {
        Set<String> roles = Collections.newSetFromMap(new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        roles.add("ADMIN");
        contexts.run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("values");
            cache.put(1, new Token("abc", new ArrayList<>()));
            assertThat(((Token) read(cache)).header()).isEqualTo("Bearer abc");

            cache.put(1, roles);
            assertThat(elementsOf(read(cache)).contains("admin")).isTrue();

            cache.put(1, ConcurrentHashMap.newKeySet());
            assertThat(read(cache)).isInstanceOf(ConcurrentHashMap.KeySetView.class);
        });
    }

    record Token(String header, List<String> scopes) {
        Token {
            header = "Bearer " + header;
        }
    }

    static final class Node {
        int count;

        @Nullable
        Object part;

        @Nullable
        Node next;

        transient @Nullable Node parent;
        final transient Set<String> lookup = Set.of("a");

        @Override
        public String toString() {
            return "node " + count;
        }
    }

    @Test
    void subListIsModifiable() {
        assertIsolated(new ArrayList<>(List.of(3, 2, 1)).subList(0, 2), Collections::sort);
        assertIsolated(Arrays.asList(3, 2, 1), Collections::sort);
    }

    @Test
    void responseEntityStaysCached() {
        assertIsolated(
                ResponseEntity.ok(new ArrayList<>(List.of(1))),
                response -> requireNonNull(response.getBody()).add(2));
    }

    @Test
    void clientsAndCountersAreShared() {
        contexts.run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("values");
            for (Object shared : List.of(
                    RestClient.create(),
                    new AtomicInteger(),
                    new ReentrantLock(),
                    Caffeine.newBuilder().build(),
                    new JsonMapper())) {
                cache.put(1, shared);
                assertThat(read(cache)).isSameAs(shared);

                cache.put(1, new ArrayList<>(List.of(shared)));
                assertThat(elementsOf(read(cache))).singleElement().isSameAs(shared);
                elementsOf(read(cache)).clear();
                assertThat(elementsOf(read(cache))).hasSize(1);
            }
        });
    }

    private static Object read(Cache cache) {
        return requireNonNull(cache.get(1, Object.class));
    }

    private static Collection<?> elementsOf(Object value) {
        return value instanceof Map<?, ?> map ? map.values() : (Collection<?>) value;
    }
}
