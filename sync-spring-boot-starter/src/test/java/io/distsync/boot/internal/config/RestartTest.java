package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.config.ContainerBeansTest.Greeter;
import io.distsync.boot.internal.config.ContainerBeansTest.Remote;
import io.distsync.boot.internal.config.ContainerBeansTest.RemoteConfiguration;
import io.distsync.boot.internal.config.ContainerBeansTest.Unused;
import io.distsync.boot.internal.config.RedisImportTest.WithRedis;
import io.distsync.boot.internal.config.WrappedSourcesTest.WithJasypt;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.Environment;

/** Starts applications whose store already has documents. */
@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class RestartTest extends ConfigApplications {

    private static RedisServer server;

    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void startRedis() {
        server = RedisServer.start(RedisServer.Durability.NONE);
    }

    @AfterAll
    static void stopRedis() {
        server.close();
    }

    private SpringApplicationBuilder node(Class<?>... sources) {
        return application(sources)
                .sources(WithRedis.class)
                .properties(
                        "spring.config.import=sync:",
                        "sync.mode=redis",
                        "sync.config.prefixes=pool,remote,app,logging.level",
                        "spring.application.name=" + name,
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + server.port());
    }

    @Test
    void forcedValuesDoNotPreventAStart(CapturedOutput output) {
        App first = start(node());
        first.set("remote.retries=5", "app.greeting=hi");
        for (String line : List.of(
                "remote.retries=hunter2",
                "app.delay=hunter2",
                "app.greeting=hunter2${app.greeting}",
                "logging.level.root=hunter2")) {
            first.write(first.change("default", line).rollBackTo(1).force());
        }

        App second = start(node(RemoteConfiguration.class, Greeter.class, Unused.class), "--unused.port=none");

        assertThat(second.bean(Remote.class).retries).isEqualTo(5);
        assertThat(second.bean(Greeter.class).greeting()).isEqualTo("hi");
        assertThat(output).doesNotContain("hunter2");
    }

    /** Fails for a value that no validation can know. */
    record Fragile(Environment environment) {

        Fragile {
            if (environment.containsProperty("app.fatal")) {
                throw new IllegalStateException("fatal");
            }
        }
    }

    @Test
    void nodeWithAMaximumVersionStartsAndRepairsTheDocument(CapturedOutput output) {
        App first = start(node(Fragile.class));
        first.set("pool.name=good");
        first.set("app.fatal=true");
        first.context().close();
        assertThatThrownBy(
                        () -> start(node(Fragile.class), "--logging.level." + ConfigImport.class.getName() + "=info"))
                .hasRootCauseMessage("fatal");
        assertThat(output).contains("Starting with configuration [default version 2]");

        App earlier = start(node(Fragile.class), "--sync.config.max-versions.default=1");
        App local = start(node(Fragile.class), "--sync.config.max-versions.default=0");

        assertThat(earlier.bean(Pool.class).name()).isEqualTo("good");
        eventually().until(() -> !local.status().problems().isEmpty());
        assertThat(local.pool().name()).isEqualTo("main");
        assertThat(local.bean(ConfigSection.class).health().level()).isEqualTo(StatusSection.Level.DEGRADED);
        assertThat(local.status().problems()).singleElement().asString().contains("sync.config.max-versions");

        local.write(local.change("default").remove("app.fatal"));

        assertThat(start(node(Fragile.class)).pool().name()).isEqualTo("good");
        assertThatThrownBy(() -> start(node(), "--sync.config.max-versions.defualt=0"))
                .hasMessageContaining("defualt");
    }

    @Test
    void levelThatWasStoredAtStartupReturnsToThatOfTheLoggingConfiguration() throws IOException {
        App first = start(node());
        first.set("logging.level." + name + "=debug");
        first.context().close();
        file("logback.xml", "<configuration><logger name='" + name + "' level='ERROR'/></configuration>");

        App second = start(node(), "--logging.config=" + directory.resolve("logback.xml"));
        assertThat(LogLevelsTest.level(name)).isEqualTo(LogLevel.DEBUG);

        second.write(second.change("default").rollBackTo(0));
        assertThat(LogLevelsTest.level(name)).isEqualTo(LogLevel.ERROR);

        second.context().close();
        start(application()); // Restores the logging configuration for other tests.
    }

    @Test
    void jasyptDecryptsTheValuesAtStartup() {
        WrappedSourcesTest.assumeJasyptRuns();
        App first = start(node(WithJasypt.class), "--jasypt.encryptor.password=key");
        String secret = first.bean(StringEncryptor.class).encrypt("7");
        first.write(first.change("default", "pool.max-connections=ENC(" + secret + ")")
                .force());

        App second = start(node(WithJasypt.class), "--jasypt.encryptor.password=key");

        assertThat(second.pool()).isEqualTo(second.bean(Pool.class));
        assertThat(second.pool().maxConnections()).isEqualTo(7);
    }
}
