package io.distsync.benchmarks.config;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import java.time.Duration;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** A small Spring Boot application with live properties. */
@EnableConfigurationProperties(ConfigNode.Pool.class)
@ImportAutoConfiguration({
    DataRedisAutoConfiguration.class,
    SyncAutoConfiguration.class,
    SyncConfigAutoConfiguration.class
})
record ConfigNode(LiveProperties<ConfigNode.Pool> pool) {

    static final String IMPORT = "--spring.config.import=optional:sync:";

    @ConfigurationProperties("pool")
    record Pool(
            int maxConnections,
            @DefaultValue("5s") Duration timeout,
            @DefaultValue("main") String name) {}

    static ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(ConfigNode.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "logging.level.root=error",
                        "logging.level.io.distsync=error",
                        "spring.data.redis.host=127.0.0.1")
                .run(arguments);
    }
}
