package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;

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
    @ValueSource(
            strings = {
                "override.properties",
                "optional:nesting.properties",
                "configtree:%s/tree/",
                "optional:absent.properties;override.properties",
                "remote:file"
            })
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
    void importAfterTheFileThatImportsTheStoreBeatsIt() throws IOException {
        file("application.properties", "spring.config.import=shared.properties,override.properties");
        file("shared.properties", "spring.config.import=optional:sync:", "pool.hosts=shared");
        App app = start(application());

        app.set("pool.name=stored", "pool.hosts=a");

        assertThat(app.pool()).isEqualTo(new Pool(7, "file", List.of("a")));
    }

    @Test
    void storeBeatsAnEarlierImport() throws IOException {
        file("application.properties", "spring.config.import=override.properties,optional:sync:", "pool.hosts=a");
        App app = start(application());

        app.set("pool.name=stored", "pool.hosts=b");

        assertThat(app.pool().name()).isEqualTo("stored");
    }

    @Test
    void storeRanksBetweenAFileAndALaterImportOfAnotherKind() throws IOException {
        file("application.properties", "spring.config.import=override.properties,optional:sync:,remote:vault");
        App app = start(application());

        app.set("pool.name=stored", "pool.max-connections=3");

        assertThat(app.pool()).isEqualTo(new Pool(3, "vault", List.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "optional:configserver:,optional:sync:,remote:vault | vault",
                "remote:vault,optional:sync:,optional:configserver: | stored"
            })
    void configServerThatIsDownKeepsTheOrderOfTheOtherImports(String imports, String winner) throws IOException {
        file("application.properties", "spring.config.import=" + imports);
        App app = start(application());

        app.set("pool.name=stored");

        assertThat(app.pool().name()).isEqualTo(winner);
    }

    @Test
    void importsWhoseSourcesCannotBeToldApartFailTheStart() throws IOException {
        file("application.properties", "spring.config.import=remote:consul,optional:sync:,remote:vault");

        assertThatThrownBy(() -> start(application()))
                .isInstanceOf(SyncConfigurationException.class)
                .hasMessageContainingAll("'remote:vault'", "'remote:consul'");
    }

    @Test
    @ServerTest
    void laterImportOfAVariableBeatsTheStore() throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        child.environment().putAll(Map.of("EARLIER", "pool.max-connections=7", "LATER", "pool:\n  name: variable"));
        file("application.properties", "spring.config.import=env:EARLIER,optional:sync:,env:LATER[.yaml]");

        assertThat(child.start().waitFor()).as(Files.readString(output)).isZero();
        assertThat(output).content().contains(new Pool(3, "variable", List.of()).toString());
    }

    /** Prints the properties of the application in a directory, after a change in the store. */
    public static void main(String[] arguments) {
        ImportOrderTest test = new ImportOrderTest();
        test.directory = Path.of(arguments[0]);
        try {
            App app = test.start(test.application());
            app.set("pool.name=stored", "pool.max-connections=3");
            System.out.println(app.pool());
        } finally {
            test.stopApplications();
        }
    }

    @Test
    void nameWithASpaceFailsAMandatoryImportThatFindsNothing() throws IOException {
        file("application.properties", "spring.config.import=sync:", "spring.application.name=orders ");
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService writer = SyncService.using(store);
                SyncConfig config = SyncConfig.builder(writer, "orders ").build()) {
            Supplier<SpringApplicationBuilder> application = () -> application()
                    .initializers((GenericApplicationContext context) -> context.registerBean(
                            SyncBackend.class, () -> store, bean -> bean.setDestroyMethodName("")));
            assertThatThrownBy(() -> start(application.get())).hasStackTraceContaining("'orders '");

            config.write(ConfigChange.of(config.read("default")).set("pool.name", "stored"));

            assertThat(start(application.get()).pool().name()).isEqualTo("stored");
        }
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
