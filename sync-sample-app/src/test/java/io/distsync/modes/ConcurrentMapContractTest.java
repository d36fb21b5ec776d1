package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.testing.AnEnum;
import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.TestEnumMapGenerator;
import com.google.common.collect.testing.TestMapGenerator;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.sample.SampleApplication;
import io.distsync.testsupport.tier.EssentialTest;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the tests that Guava generates for a {@code ConcurrentMap} on {@code SyncMap.asMap()} in each mode, and on the other views. */
class ConcurrentMapContractTest {

    @Test
    @EssentialTest
    void localMode() {
        try (SyncService service = SyncService.local()) {
            assertContract(service);
        }
    }

    @Test
    void enumsAsKeys() {
        try (SyncService service = SyncService.local()) {
            SyncMap<String> map = service.map(Topic.of("contract", String.class));
            assertContract(new TestEnumMapGenerator() {
                @Override
                protected Map<AnEnum, String> create(Map.Entry<AnEnum, String>[] entries) {
                    Map<AnEnum, String> keyed = map.asMap(AnEnum.class);
                    keyed.clear();
                    Stream.of(entries).forEach(entry -> keyed.put(entry.getKey(), entry.getValue()));
                    return keyed;
                }
            });
        }
    }

    @Test
    void replica() {
        try (SyncService service = SyncService.local()) {
            SyncMap<String> map = service.map(Topic.of("contract", String.class));
            assertPasses(
                    MapTestSuiteBuilder.using(strings(table -> {
                                map.replaceContents(table);
                                return map.replica().asMap();
                            }))
                            .named("replica")
                            .withFeatures(CollectionSize.ANY)
                            .createTestSuite(),
                    600);
        }
    }

    @Test
    @ServerTest
    void redisMode(@TempDir Path directory) throws IOException {
        sharedMode(Store.Mode.REDIS, directory);
    }

    @ParameterizedTest
    @EnumSource(names = "REDIS", mode = EnumSource.Mode.EXCLUDE)
    @ServerTest
    @FullBuildTest
    void sharedMode(Store.Mode mode, @TempDir Path directory) throws IOException {
        try (Store store = new Store(mode, directory);
                ConfigurableApplicationContext node = new SpringApplicationBuilder(SampleApplication.class)
                        .web(WebApplicationType.NONE)
                        .properties("sync.timeout=" + BOUND)
                        .run(store.arguments("a").toArray(String[]::new))) {
            SyncService service = node.getBean(SyncService.class);
            assertThat(service.backend().info().serializes()).isTrue();
            assertContract(service);
        }
    }

    record Tags(List<String> names) {
        Tags {
            names = ImmutableList.copyOf(names);
        }
    }

    @Test
    void recordWithAListOfGuavaIsReadOnly() {
        try (SyncService service = SyncService.local()) {
            Map<String, Tags> tags = service.map(Topic.of("tags", Tags.class)).asMap();

            tags.put("a", new Tags(List.of("b", "c")));

            assertThat(tags).containsEntry("a", new Tags(List.of("b", "c")));
        }
    }

    private static void assertContract(SyncService service) {
        SyncMap<String> map = service.map(Topic.of("contract", String.class));
        assertContract(strings(table -> {
            map.replaceContents(table);
            return map.asMap();
        }));
    }

    private static TestStringMapGenerator strings(UnaryOperator<Map<String, String>> create) {
        return new TestStringMapGenerator() {
            @Override
            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                Map<String, String> table = new HashMap<>();
                Stream.of(entries).forEach(entry -> table.put(entry.getKey(), entry.getValue()));
                return create.apply(table);
            }
        };
    }

    private static <K> void assertContract(TestMapGenerator<K, String> maps) {
        assertPasses(
                ConcurrentMapTestSuiteBuilder.using(maps)
                        .named("asMap")
                        .withFeatures(
                                MapFeature.GENERAL_PURPOSE,
                                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                                CollectionSize.ANY)
                        .createTestSuite(),
                932);
    }

    private static void assertPasses(TestSuite suite, int tests) {
        TestResult result = new TestResult();
        suite.run(result);

        assertThat(Collections.list(result.errors()))
                .extracting(TestFailure::trace)
                .isEmpty();
        assertThat(Collections.list(result.failures()))
                .extracting(TestFailure::trace)
                .isEmpty();
        assertThat(result.runCount()).isGreaterThanOrEqualTo(tests);
    }
}
