package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.ConfigFiles;
import io.distsync.boot.internal.config.Shops.Shop;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Compares imported files with Spring Boot's own loaders. */
@SlowTest
class FileImportEquivalenceTest extends ConfigApplications {

    private static final List<String> DISTINCT_KEYS =
            List.of("a", "eu-west", "EU", "[a.b]", "[rack-1-12]", "[rack-11-2]");
    private static final List<String> CONFUSABLE_KEYS =
            List.of("a", "rack-1-12", "rack-11-2", "EU", "eu", "[eu]", "[EU]");

    @Test
    @DisplayName("G8: a generated file binds as it does in Spring Boot")
    void ordinaryFilesBindAsInSpringBoot() {
        App app = start(application(Shops.class), "--spring.config.import=sync:");
        RandomTrials.run(100, random -> {
            GeneratedFile file = new GeneratedFile(random, DISTINCT_KEYS);
            assertEquivalent(app, "a.yaml", file.yaml());
            assertEquivalent(app, "a.json", file.json());
            assertEquivalent(app, "a.properties", file.properties());
        });
    }

    @Test
    void confusableFilesBindAsInSpringBootOrAreRejected() {
        App app = start(application(Shops.class), "--spring.config.import=sync:");
        AtomicInteger accepted = new AtomicInteger();
        RandomTrials.run(100, random -> {
            GeneratedFile file = new GeneratedFile(random, CONFUSABLE_KEYS);
            for (Map.Entry<String, String> variant : List.of(
                    Map.entry("a.yaml", file.yaml()),
                    Map.entry("a.json", file.json()),
                    Map.entry("a.properties", file.properties()),
                    Map.entry("a.properties", file.propertiesWithCommentedSeparator()))) {
                try {
                    assertEquivalent(app, variant.getKey(), variant.getValue());
                    accepted.incrementAndGet();
                } catch (InvalidConfigException e) {
                    assertThat(e).hasMessageFindingMatch("in brackets|remove one of them|name the same property");
                }
            }
        });
        assertThat(accepted).hasValueBetween(100, 399);
    }

    private static void assertEquivalent(App app, String name, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        Map<String, String> imported = app.bean(SyncConfig.class)
                .dryRun(app.change("default").setAll(ConfigFiles.parse(name, content)))
                .document()
                .values();

        assertThat(Shops.bind(imported)).as("%s%n%s", text, imported).isEqualTo(bindInSpringBoot(name, content));
    }

    /** JSON is a subset of YAML. */
    private static Shop bindInSpringBoot(String name, byte[] content) {
        PropertySourceLoader loader =
                name.endsWith(".properties") ? new PropertiesPropertySourceLoader() : new YamlPropertySourceLoader();
        try {
            List<PropertySource<?>> documents = new ArrayList<>(loader.load(name, new ByteArrayResource(content)));
            Collections.reverse(documents);
            return Shops.bind(documents);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
