package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.boot.ConfigFiles;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigResult;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import jakarta.validation.constraints.Min;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;

/** Runs the examples of docs/recipes/configuration.md. */
@FullBuildTest
class ConfigurationExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    @Validated
    @ConfigurationProperties("pool")
    record PoolProperties(@DefaultValue("10") @Min(1) int maxConnections) {}

    @Component
    @EnableConfigurationProperties(PoolProperties.class)
    record Admission(LiveProperties<PoolProperties> pool) {

        boolean admits(int connections) {
            return connections < pool.get().maxConnections();
        }
    }

    @Component
    record PoolAdmin(SyncConfig config) {

        boolean resize(int connections) {
            ConfigChange change = ConfigChange.of(config.read("default"))
                    .set("pool.max-connections", String.valueOf(connections))
                    .author("operations")
                    .reason("seasonal load");
            ConfigResult result = config.write(change);
            return result.isApplied();
        }
    }

    @ImportAutoConfiguration({
        DataRedisAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncConfigAutoConfiguration.class
    })
    static class Application {}

    @Test
    void writeImportAndRollBack(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("pool.yaml"), "pool.max-connections: 5");
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.EVERY_SECOND);
                ConfigurableApplicationContext context = start(redis);
                ConfigurableApplicationContext other = start(redis)) {
            SyncConfig config = context.getBean(SyncConfig.class);
            List<Integer> limits = new CopyOnWriteArrayList<>();
            LiveProperties<PoolProperties> pool = other.getBean(Admission.class).pool();
            pool.onChange(properties -> limits.add(properties.maxConnections()));

            PoolAdmin admin = context.getBean(PoolAdmin.class);
            assertThat(admin.resize(50)).isTrue();
            assertThatThrownBy(() -> admin.resize(0)).isInstanceOf(InvalidConfigException.class);

            Map<String, String> values = ConfigFiles.parse("pool.yaml", Files.readAllBytes(file));
            config.write(ConfigChange.of(config.read("default")).clear().setAll(values));

            config.write(ConfigChange.of(config.read("default")).rollBackTo(1));

            eventually().until(() -> limits.equals(List.of(10, 50, 5, 50)));
            assertThat(other.getBean(Admission.class).admits(49)).isTrue();
        }
    }

    @Test
    void fixedPropertiesNeedNoContext() {
        Admission admission = new Admission(LiveProperties.of(new PoolProperties(2)));

        assertThat(admission.admits(1)).isTrue();
        assertThat(admission.admits(2)).isFalse();
    }

    @Test
    void withoutSpring() {
        try (SyncService service = nodes.node();
                SyncConfig other = SyncConfig.builder(nodes.node(), "orders").build()) {
            other.write(ConfigChange.of("prod", 0).set("limit", "15"));

            SyncConfig config = SyncConfig.builder(service, "orders").build();
            LiveConfig<Integer> limit = config.watch(
                    ConfigSnapshot.empty(List.of("prod")),
                    snapshot -> Integer.valueOf(snapshot.values().getOrDefault("limit", "10")));

            try (config) {
                assertThat(limit.get()).isEqualTo(15);
                other.write(ConfigChange.of("prod", 1).set("limit", "20"));
                eventually().until(() -> limit.get() == 20);
            }
        }
    }

    private static ConfigurableApplicationContext start(RedisServer redis) {
        return new SpringApplicationBuilder(Application.class, Admission.class, PoolAdmin.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(
                        "--spring.config.import=optional:sync:",
                        "--spring.application.name=orders",
                        "--sync.mode=redis",
                        "--spring.data.redis.port=" + redis.port());
    }
}
