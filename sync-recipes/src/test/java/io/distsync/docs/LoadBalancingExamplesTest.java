package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.Candidates;
import io.distsync.registry.balance.JobCounts;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.registry.balance.OutlierOptions;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/recipes/registry.md. */
class LoadBalancingExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncRegistry registry = cluster.node(SyncRegistry::using);

    @BeforeEach
    void registerOnAnotherNode() {
        SyncRegistry other = cluster.node(SyncRegistry::using);
        other.register(ServiceInstance.of("orders", "10.0.0.1", 8080));
        other.register(ServiceInstance.of("orders", "10.0.0.2", 8080));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String get(ServiceInstance instance) throws IOException {
        if (instance.port() == 0) {
            throw new IOException("no port");
        }
        return instance.host();
    }

    private CompletableFuture<String> getAsync(ServiceInstance instance) {
        return CompletableFuture.completedFuture(instance.host());
    }

    @Test
    void call() throws IOException {
        Balancer balancer =
                Balancer.of(registry.instances("orders")::all, LoadBalancer.powerOfTwoChoices(JobCounts.inProcess()));
        String order = balancer.call(instance -> get(instance));

        assertThat(order).startsWith("10.0.0.");
    }

    @Test
    void attempt() {
        Balancer balancer = Balancer.of(registry.instances("orders")::all, LoadBalancer.consistentHash());
        Optional<CompletableFuture<String>> order = balancer.begin("order:42")
                .map(attempt -> getAsync(attempt.instance()).whenComplete((response, failure) -> {
                    if (failure == null) {
                        attempt.succeeded();
                    } else {
                        attempt.failed();
                    }
                }));

        assertThat(order.orElseThrow()).isCompleted();
        assertThat(balancer.jobCounts().total()).isZero();
    }

    @Test
    void outliers() {
        OutlierOptions outliers = OutlierOptions.defaults()
                .withConsecutiveFailures(3)
                .withEjection(Duration.ofSeconds(10), Duration.ofMinutes(2))
                .withMaximumEjectedPercent(30)
                .withFailures(e -> e instanceof IOException);
        Balancer balancer = Balancer.of(
                registry.instances("orders")::all, LoadBalancer.weightedRoundRobin(), outliers, TimeSource.system());

        assertThat(balancer.choose()).isNotNull();
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    void strategyWorksWithoutABalancer() {
        LoadBalancer strategy = LoadBalancer.consistentHash();
        Candidates candidates =
                Candidates.of(registry.instances("orders").all()); // once for each list, not for each call
        ServiceInstance instance = strategy.choose(candidates, "order:42");

        assertThat(instance).isEqualTo(strategy.choose(candidates, "order:42"));
    }
}
