package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Tests applications without optional libraries. The jars are removed from the class path, because a filtering class
 * loader would still expose their auto-configuration import files.
 */
@ServerTest
@FullBuildTest
class OptionalLibrariesTest {

    private static final String HEALTH = "spring-boot-health-";
    private static final String ACTUATOR = "spring-boot-actuator";
    private static final String MICROMETER = "micrometer-";
    private static final String SPRING_BOOT_METRICS = "spring-boot-micrometer-";
    private static final String SPRING_BOOT_JACKSON = "spring-boot-jackson-";
    private static final String SPRING_BOOT_REDIS = "spring-boot-data-redis-";
    private static final String SPRING_DATA_REDIS = "spring-data-redis-";
    private static final String LETTUCE = "lettuce-core-";
    private static final String SPRING_BOOT_KAFKA = "spring-boot-kafka-";
    private static final String SPRING_KAFKA = "spring-kafka-";
    private static final String KAFKA_CLIENTS = "kafka-clients-";
    private static final String SPRING_TRANSACTIONS = "spring-tx-";
    private static final String SHEDLOCK = "shedlock-";
    private static final String SPRING_INTEGRATION = "spring-integration-";
    private static final String RESILIENCE4J = "resilience4j-";
    private static final String SPRING_CLOUD_LOADBALANCER = "spring-cloud-loadbalancer-";
    private static final String SPRING_CLOUD = "spring-cloud-";

    /** Always excluded, because these jars only slow down startup. */
    private static final List<String> WEB =
            List.of("tomcat-", "spring-web", "spring-boot-tomcat", "spring-boot-webmvc", "spring-cloud-loadbalancer");

    @Test
    void allBeansExistWithAllLibraries() {
        assertThat(WholeApplication.beans())
                .contains(
                        "SyncService",
                        "LocalSyncBackend",
                        "JacksonCodec",
                        "ListenerLifecycle",
                        "SyncHealthIndicator",
                        "MicrometerSyncMetrics",
                        "MicrometerHoldMetrics",
                        "SyncLockProvider",
                        "SyncLockRegistry",
                        "SyncDiscoveryClient",
                        "LoadBalancerConfiguration",
                        "SyncEndpoint",
                        "CircuitBreakerGuard");
    }

    @Test
    void discoveryNeedsNoLoadBalancer() throws Exception {
        assertThat(beansWithout(SPRING_CLOUD_LOADBALANCER))
                .contains("SyncDiscoveryClient")
                .doesNotContain("LoadBalancerConfiguration");
    }

    @Test
    void healthIsOmittedWithoutItsLibrary() throws Exception {
        assertThat(beansWithout(HEALTH))
                .contains("SyncService", "MicrometerSyncMetrics", "SyncEndpoint")
                .doesNotContain("SyncHealthIndicator");
    }

    /** Also removes Spring Kafka, which depends on Micrometer. */
    @Test
    void endpointAndMetersAreOmittedWithoutActuatorAndMicrometer() throws Exception {
        assertThat(beansWithout(ACTUATOR, MICROMETER, SPRING_BOOT_METRICS, SPRING_BOOT_KAFKA, SPRING_KAFKA))
                .contains("SyncService", "SyncHealthIndicator")
                .doesNotContain("SyncEndpoint", "MicrometerSyncMetrics");
    }

    @Test
    void serviceNeedsNoOptionalLibrary() throws Exception {
        assertThat(beansWithout(
                        HEALTH,
                        ACTUATOR,
                        MICROMETER,
                        SPRING_BOOT_METRICS,
                        SPRING_BOOT_JACKSON,
                        SPRING_BOOT_REDIS,
                        SPRING_DATA_REDIS,
                        LETTUCE,
                        SPRING_BOOT_KAFKA,
                        SPRING_KAFKA,
                        KAFKA_CLIENTS,
                        SPRING_TRANSACTIONS,
                        SHEDLOCK,
                        SPRING_INTEGRATION,
                        RESILIENCE4J,
                        SPRING_CLOUD,
                        "reactor-",
                        "spring-boot-cache-",
                        "spring-context-support-",
                        "spring-jdbc-",
                        "jakarta.validation-",
                        "hibernate-validator-",
                        "spring-boot-validation-",
                        "snakeyaml-"))
                .contains("SyncService", "LocalSyncBackend", "JacksonCodec", "ListenerLifecycle", "LockedInterceptor")
                .doesNotContain(
                        "SyncHealthIndicator",
                        "MicrometerSyncMetrics",
                        "MicrometerHoldMetrics",
                        "SyncEndpoint",
                        "SyncLockProvider",
                        "SyncLockRegistry",
                        "SyncDiscoveryClient",
                        "LoadBalancerConfiguration",
                        "CircuitBreakerGuard");
    }

    /** {@code LiveProperties} then supplies fixed values, and Spring Boot's own cache provider must keep working. */
    @Test
    void onlyFallbacksExistWhenDisabled() {
        assertThat(WholeApplication.beans("--sync.enabled=false"))
                .containsExactlyInAnyOrder(
                        "WholeApplication",
                        "SyncConfigAutoConfiguration",
                        "LiveProperties",
                        "SyncCacheAutoConfiguration");
    }

    @Test
    void customCodecNeedsNoJackson() {
        new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local")
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader("tools.jackson"))
                .withBean("ownCodec", Codec.class, NoCodec::new)
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(SyncService.class)
                        .hasSingleBean(Codec.class)
                        .doesNotHaveBean(JacksonCodec.class));
    }

    /** Starts an application without the given jars and returns its beans. */
    private static List<String> beansWithout(String... jars) throws Exception {
        List<URL> urls = new ArrayList<>();
        int excluded = 0;
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File file = new File(entry);
            if (Arrays.stream(jars).anyMatch(artifactName(file)::startsWith)) {
                excluded++;
            } else if (WEB.stream().noneMatch(file.getName()::startsWith)) {
                urls.add(file.toURI().toURL());
            }
        }
        assertThat(excluded).as("excluded jars").isGreaterThanOrEqualTo(jars.length);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            Object beans = loader.loadClass(WholeApplication.class.getName())
                    .getMethod("beans", String[].class)
                    .invoke(null, (Object) new String[0]);
            return ((List<?>) beans).stream().map(String::valueOf).toList();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Returns the name of a jar, or of the module that a {@code target/classes} directory belongs to. */
    private static String artifactName(File entry) {
        return (entry.toPath().endsWith("target/classes")
                        ? entry.getParentFile().getParentFile()
                        : entry)
                .getName();
    }

    private static final class NoCodec implements Codec {

        @Override
        public <T> PayloadFormat<T> format(Type type) {
            throw new IllegalArgumentException("not needed");
        }
    }
}
