package io.distsync.modes;

import io.distsync.SyncService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** An application that imports its configuration, and offers backups. It runs in the JVM of a test or as a process. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class ShopApplication {

    static final String STARTED = "The shop has started";

    /** The data that a bean has seen during its creation. */
    record FirstSight(String banner, long visits) {}

    @Bean
    @ConditionalOnProperty("shop.banner")
    FirstSight firstSight(SyncService service, Environment environment) {
        return new FirstSight(
                environment.getRequiredProperty("shop.banner"),
                service.fetchLatest(Shop.VISITS).orElseThrow().value());
    }

    public static void main(String[] arguments) {
        ConfigurableApplicationContext context = start(List.of(arguments));
        System.out.println(STARTED + " on port " + port(context));
    }

    static ConfigurableApplicationContext start(List<String> store, String... more) {
        return new SpringApplicationBuilder(ShopApplication.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.config.name=none",
                        "spring.config.import=optional:sync:",
                        "spring.application.name=" + Shop.NAME,
                        "spring.data.redis.repositories.enabled=false",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "sync.timeout=30s",
                        "sync.config.import-timeout=30s",
                        "management.endpoints.web.exposure.include=syncbackup",
                        "management.endpoint.syncbackup.access=unrestricted")
                .run(Stream.concat(store.stream(), Stream.of(more)).toArray(String[]::new));
    }

    static int port(ApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Returns the arguments that restore a file whose cluster has stopped. */
    static String[] restoring(Path file) {
        return new String[] {"--sync.restore.file=" + file, "--sync.restore.lease-wait=0s"};
    }

    /** Downloads a backup. */
    static Path backUp(int port, Path file) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/syncbackup"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        int status = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofFile(file))
                .statusCode();
        if (status != 200) {
            throw new IOException("status " + status + ": " + Files.readString(file));
        }
        return file;
    }
}
