package io.distsync.boot.internal.endpoint;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.internal.endpoint.SyncEndpoint.ServiceDescriptor;
import io.distsync.election.CandidateOptions;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Attempt;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.registry.balance.OutlierOptions;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Tests how the endpoint reports locks, semaphores, elections and services. */
@SlowTest
class SyncEndpointRecipesTest {

    private final ControllableBackend backend = new ControllableBackend();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    EndpointAutoConfiguration.class,
                    SyncAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class,
                    SyncEndpointAutoConfiguration.class))
            .withPropertyValues("management.endpoints.web.exposure.include=sync")
            .withBean(SyncBackend.class, () -> backend);

    @Test
    void locksAreShownWithTokensAndWaiters() {
        runner.run(context -> {
            SyncEndpoint endpoint = context.getBean(SyncEndpoint.class);
            assertThat(endpoint.service(null, null).locks()).isEmpty();
            SyncLocks locks = context.getBean(SyncLocks.class);
            LockGrant held = locks.tryLock("order:42", Duration.ofSeconds(20)).orElseThrow();
            var waiting = locks.tryLockAsync("order:42", Duration.ofSeconds(20), LockOptions.defaults());

            ServiceDescriptor shown = endpoint.service(null, null);

            assertThat(shown.lockCount()).isEqualTo(1);
            assertThat(endpoint.service(null, 0).locks()).isEmpty();
            assertThat(shown.locks()).singleElement().satisfies(lock -> {
                assertThat(lock.name()).isEqualTo("order:42");
                assertThat(lock.waiting()).isEqualTo(1);
                assertThat(lock.held()).singleElement().satisfies(grant -> {
                    assertThat(grant.token()).isEqualTo(held.token().toString());
                    assertThat(grant.remainingMillis()).isBetween(1L, 30_000L);
                });
            });
            assertThat(JsonMapper.shared().valueToTree(shown.locks().get(0)).propertyNames())
                    .containsExactly("name", "held", "waiting");
            assertThat(JsonMapper.shared()
                            .valueToTree(shown.locks().get(0).held().get(0))
                            .propertyNames())
                    .containsExactly("token", "since", "remainingMillis");
            assertThat(waiting).isNotDone();
        });
    }

    @Test
    void semaphoresElectionsAndServicesAreShown() {
        runner.run(context -> {
            SyncEndpoint endpoint = context.getBean(SyncEndpoint.class);
            SyncRegistry registry = context.getBean(SyncRegistry.class);
            var held = context.getBean(SyncSemaphores.class)
                    .semaphore("exports", 2)
                    .tryAcquire(Duration.ofSeconds(20))
                    .orElseThrow();
            context.getBean(SyncElections.class).observe("importer");
            registry.register(
                    ServiceInstance.of("orders", "10.0.0.7", 8080).withId("a").withMetadata(Map.of("version", "2.1")));
            eventually().until(() -> registry.instances("orders").available().size() == 1);

            ServiceDescriptor shown = endpoint.service(null, null);

            assertThat(shown.semaphores()).singleElement().satisfies(semaphore -> {
                assertThat(semaphore.name()).isEqualTo("exports");
                assertThat(semaphore.held()).hasSize(1);
            });
            assertThat(shown.elections())
                    .containsExactly(new RecipeDescriptors.ElectionDescriptor("importer", null, false));
            assertThat(shown.services()).singleElement().satisfies(service -> {
                assertThat(service.name()).isEqualTo("orders");
                assertThat(service.instances())
                        .containsExactly(new RecipeDescriptors.InstanceDescriptor(
                                "a", "10.0.0.7", 8080, "UP", 1, "", "", Map.of("version", "******"), null));
            });
            assertThat(endpoint.service(null, 0)).satisfies(none -> {
                assertThat(none.semaphores()).isEmpty();
                assertThat(none.elections()).isEmpty();
                assertThat(none.services()).isEmpty();
            });
            held.close();
            assertThat(endpoint.service(null, null).semaphores()).isEmpty();
        });
    }

    @Test
    void leaderDetailsAreShown() {
        runner.run(context -> {
            SyncEndpoint endpoint = context.getBean(SyncEndpoint.class);
            SyncElections elections = context.getBean(SyncElections.class);
            CompletableFuture<LeaderTerm> elected = new CompletableFuture<>();
            elections.join("importer", CandidateOptions.defaults().withPriority(7), new LeadershipListener() {
                @Override
                public void elected(LeaderTerm term) {
                    elected.complete(term);
                }

                @Override
                public void revoked(LeaderTerm term, RevocationReason reason) {}
            });
            String token =
                    elected.get(BOUND.toSeconds(), TimeUnit.SECONDS).token().toString();

            eventually()
                    .untilAsserted(() -> assertThat(endpoint.service(null, null).elections())
                            .singleElement()
                            .satisfies(election -> {
                                assertThat(election.leading()).isTrue();
                                assertThat(Objects.requireNonNull(election.leader()))
                                        .returns(7, RecipeDescriptors.LeaderDescriptor::priority)
                                        .returns(token, RecipeDescriptors.LeaderDescriptor::token)
                                        .satisfies(leader -> assertThat(leader.owner())
                                                .endsWith(":"
                                                        + ProcessHandle.current()
                                                                .pid()))
                                        .satisfies(leader -> assertThat(leader.since())
                                                .isBetween(
                                                        Instant.now().minus(Duration.ofMinutes(2)),
                                                        Instant.now().plus(Duration.ofMinutes(2))));
                            }));
        });
    }

    @Test
    void latestEjectionDeadlineIsShown() {
        runner.withUserConfiguration(Balancers.class).run(context -> {
            SyncRegistry registry = context.getBean(SyncRegistry.class);
            for (String id : List.of("a", "b", "c")) {
                registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080).withId(id));
            }
            eventually().until(() -> registry.instances("orders").available().size() == 3);
            for (String balancer : List.of("longer", "shorter")) {
                failUntilEjected(context.getBean(balancer, Balancer.class), "a");
            }

            Map<String, Optional<Instant>> ejected =
                    context.getBean(SyncEndpoint.class).service(null, null).services().get(0).instances().stream()
                            .collect(Collectors.toMap(
                                    RecipeDescriptors.InstanceDescriptor::id,
                                    each -> Optional.ofNullable(each.ejectedUntil())));

            assertThat(Objects.requireNonNull(ejected.get("a")).orElseThrow())
                    .isCloseTo(
                            context.getBean("longer", Balancer.class)
                                    .ejections()
                                    .get(0)
                                    .until(),
                            within(20, ChronoUnit.SECONDS));
            assertThat(ejected.get("b")).isEmpty();
            assertThat(ejected.get("c")).isEmpty();
        });
    }

    /** Fails every call to the instance until the balancer ejects it. */
    private static void failUntilEjected(Balancer balancer, String id) {
        while (balancer.ejections().isEmpty()) {
            try (Attempt attempt = balancer.begin().orElseThrow()) {
                if (attempt.instance().id().equals(id)) {
                    attempt.failed();
                } else {
                    attempt.succeeded();
                }
            }
        }
    }

    /** The first balancer has the shorter ejection time, so the endpoint must compare both. */
    @Configuration(proxyBeanMethods = false)
    static class Balancers {

        @Bean
        Balancer shorter(SyncRegistry registry) {
            return balancer(registry, Duration.ofMinutes(1));
        }

        @Bean
        Balancer longer(SyncRegistry registry) {
            return balancer(registry, Duration.ofMinutes(2));
        }

        private static Balancer balancer(SyncRegistry registry, Duration ejection) {
            return Balancer.of(
                    registry.instances("orders")::all,
                    LoadBalancer.roundRobin(),
                    OutlierOptions.defaults().withEjection(ejection, ejection),
                    TimeSource.system());
        }
    }
}
