package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tests the packaged recipes with only the required dependencies of the starter, which exclude Caffeine. */
@ServerTest
class MinimalClassPathTest {

    private static final String CAFFEINE_METADATA =
            "META-INF/native-image/io.distsync/sync-recipes-caffeine/reachability-metadata.json";

    @BeforeEach
    void assumeJarExists() throws Exception {
        Machine.assume(IsolatedClassPath.areRecipesPackaged(), "the jar of the recipes is not built");
    }

    @Test
    void annotationsWorkAndNativeImagesFindTheClassesThatCaffeineLoadsByName() throws Exception {
        try (IsolatedClassPath minimal = new IsolatedClassPath(IsolatedClassPath.BOOT, IsolatedClassPath.STARTER)) {
            assertThat(minimal.run(Application.class)).isEqualTo(List.of(1, 1));

            String metadata = readFromJar(CAFFEINE_METADATA);
            assertThat(minimal.loaded)
                    .noneMatch(name -> name.startsWith("com.github.benmanes"))
                    .filteredOn(name -> name.matches("io\\.distsync\\.internal\\.caffeine\\.cache\\.[A-Z]+"))
                    .isNotEmpty()
                    .allMatch(name -> metadata.contains('"' + name + '"'));
        }
    }

    @Test
    void jarHasTheLicenceOfCaffeine() throws Exception {
        assertThat(readFromJar("META-INF/NOTICE")).contains("Caffeine");
        assertThat(readFromJar("META-INF/LICENSE")).contains("Apache License");
    }

    @Test
    void publishedPomKeepsTheCoreAndLacksCaffeine() {
        assertThat(Repository.root().resolve("sync-recipes/dependency-reduced-pom.xml"))
                .content()
                .contains("<artifactId>sync-core<")
                .doesNotContain("<artifactId>caffeine<");
    }

    private static String readFromJar(String name) throws Exception {
        try (FileSystem jar = FileSystems.newFileSystem(IsolatedClassPath.recipes())) {
            return Files.readString(jar.getPath(name));
        }
    }

    @EnableCaching
    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class})
    public static class Application {

        private int calls;

        public static List<Integer> run(String... unused) {
            try (var context = new AnnotationConfigApplicationContext(Application.class)) {
                Application bean = context.getBean(Application.class);
                return List.of(bean.count().join(), bean.count().join());
            }
        }

        @Cacheable("calls")
        public CompletableFuture<Integer> count() {
            return CompletableFuture.completedFuture(++calls);
        }
    }
}
