package io.distsync.boot.internal.health;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.netflix.appinfo.HealthCheckHandler;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;

@SlowTest
class EurekaHealthTest {

    @Import(WithoutEurekaClient.HealthCheck.class)
    static class Eureka {}

    @Test
    void onlyEurekaSeesADegradedNodeAsUp() {
        ControllableBackend backend = new ControllableBackend();
        AtomicReference<Status> database = new AtomicReference<>(Status.UP);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncHealthAutoConfiguration.class,
                        HealthContributorRegistryAutoConfiguration.class,
                        HealthEndpointAutoConfiguration.class))
                .withUserConfiguration(Eureka.class)
                .withBean(SyncBackend.class, () -> backend)
                .withBean(
                        "database",
                        HealthIndicator.class,
                        () -> () -> Health.status(Objects.requireNonNull(database.get()))
                                .build())
                .withPropertyValues(
                        "eureka.client.healthcheck.enabled=true", "management.endpoint.health.group.all.include=*")
                .run(context -> {
                    HealthEndpoint health = context.getBean(HealthEndpoint.class);
                    HealthCheckHandler eureka = context.getBean(HealthCheckHandler.class);
                    context.getBean(SyncService.class).sync(Topic.of("state", AppState.class));
                    backend.storeUndecodable("state");

                    eventually()
                            .until(() -> health.health().getStatus().getCode().equals("DEGRADED"));
                    assertThat(Objects.requireNonNull(health.healthForPath("all"))
                                    .getStatus())
                            .hasToString("DEGRADED");
                    assertThat(Objects.requireNonNull(health.healthForPath("sync"))
                                    .getStatus())
                            .hasToString("DEGRADED");
                    assertThat(eureka.getStatus(null)).hasToString("UP");

                    database.set(Status.DOWN);
                    assertThat(eureka.getStatus(null)).hasToString("DOWN");
                });
    }
}
