package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.boot.ConfigFiles;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigResult;
import io.distsync.config.ConfigStatus;
import io.distsync.config.SyncConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts small applications that read their files from a temporary directory. */
abstract class ConfigApplications {

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

    @ConfigurationProperties("pool")
    record Pool(
            @DefaultValue("10") int maxConnections,
            @DefaultValue("main") String name,
            @DefaultValue List<String> hosts) {

        Pool {
            if (name.contains(" ")) {
                throw new IllegalArgumentException(
                        "name '" + name + "' must be one word, such as " + name.substring(0, name.indexOf(' ')));
            }
        }
    }

    @EnableConfigurationProperties(Pool.class)
    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncConfigAutoConfiguration.class})
    record Client(LiveProperties<Pool> pool) {}

    record App(ConfigurableApplicationContext context) {

        <T> T bean(Class<T> type) {
            return context.getBean(type);
        }

        Pool pool() {
            return bean(Client.class).pool().get();
        }

        ConfigStatus status() {
            return bean(LiveEnvironment.class).status();
        }

        ConfigChange change(String profile, String... lines) {
            return ConfigChange.of(bean(SyncConfig.class).read(profile))
                    .setAll(
                            lines.length == 0
                                    ? Map.of()
                                    : ConfigFiles.parse(
                                            "change.properties",
                                            String.join("\n", lines).getBytes(StandardCharsets.UTF_8)));
        }

        ConfigResult.Applied set(String... lines) {
            return write(change("default", lines));
        }

        /** Writes the change and waits until this node has applied or rejected it. */
        ConfigResult.Applied write(ConfigChange change) {
            ConfigResult result = bean(SyncConfig.class).write(change);
            eventually().until(() -> status().latest().documents().contains(result.document()));
            return (ConfigResult.Applied) result;
        }
    }

    SpringApplicationBuilder application(Class<?>... sources) {
        return new SpringApplicationBuilder(Client.class)
                .sources(sources)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .logStartupInfo(false)
                .properties(
                        "spring.config.location=" + directory.toUri(),
                        "spring.application.name=orders",
                        "sync.timeout=30s",
                        "sync.config.import-timeout=30s");
    }

    App start(SpringApplicationBuilder application, String... arguments) {
        ConfigurableApplicationContext context = application.run(arguments);
        contexts.add(context);
        return new App(context);
    }

    void file(String name, String... lines) throws IOException {
        Files.write(directory.resolve(name), List.of(lines));
    }

    @AfterEach
    void stopApplications() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }
}
