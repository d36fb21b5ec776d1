package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A later import beats an earlier one, as Spring Boot defines it. */
@SlowTest
class ImportOrderTest extends ConfigApplications {

    @BeforeEach
    void writeFiles() throws IOException {
        file("override.properties", "pool.name=file", "pool.maxConnections=7");
        file("nesting.properties", "spring.config.import=override.properties");
        Files.createDirectory(directory.resolve("tree"));
        Files.writeString(directory.resolve("tree/pool.name"), "file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"override.properties", "optional:nesting.properties", "configtree:%s/tree/"})
    void laterImportBeatsTheStore(String later) throws IOException {
        file(
                "application.properties",
                "spring.config.import=optional:sync:," + later.replace("%s", directory.toString()));
        file("application-prod.properties", "pool.hosts=profile");
        App app = start(application(), "--spring.profiles.active=prod");

        app.set("pool.name=stored", "pool.hosts=a");

        assertThat(app.pool().name()).isEqualTo("file");
        assertThat(app.context().getEnvironment().getProperty("pool.name")).isEqualTo("file");
        assertThat(app.pool().hosts()).containsExactly("a");
    }

    @Test
    void storeBeatsAnEarlierImport() throws IOException {
        file("application.properties", "spring.config.import=override.properties,optional:sync:", "pool.hosts=a");
        App app = start(application());

        app.set("pool.name=stored", "pool.hosts=b");

        assertThat(app.pool().name()).isEqualTo("stored");
    }

    @Test
    void additionalLocationBeatsTheStore() throws IOException {
        file("application.properties", "spring.config.import=optional:sync:");
        App app = start(
                application(),
                "--spring.config.additional-location="
                        + directory.resolve("override.properties").toUri());

        app.set("pool.name=stored");

        assertThat(app.pool().name()).isEqualTo("file");
    }
}
