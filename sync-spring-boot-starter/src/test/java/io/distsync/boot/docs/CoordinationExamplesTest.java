package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.registry.balance.OutlierOptions;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.client.HttpClientErrorException;

/** Runs the Spring examples of the pages on leases, semaphores and counters, elections and the registry. */
class CoordinationExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ApplicationContextRunner contexts =
            nodes.contexts().withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class));

    @EnableScheduling
    static class Scheduling {}

    @Test
    void fencedCommitOfTheHolderIsStored() {
        contexts.withBean(ReportPublisher.class).run(context -> {
            assertThat(context.getBean(ReportPublisher.class).publish("text")).isTrue();
            assertThat(nodes.node().map(Topic.of("reports", String.class)).get("daily"))
                    .map(Versioned::value)
                    .contains("text");
        });
    }

    @Test
    void rowRejectsTheTokenOfAnEarlierHolder() {
        try (SingleConnectionDataSource database = new SingleConnectionDataSource("jdbc:h2:mem:", true);
                SyncLocks locks = SyncLocks.using(nodes.node())) {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("CREATE TABLE reports (id VARCHAR(9), body VARCHAR(9), token VARCHAR(33) DEFAULT '')");
            jdbc.execute("INSERT INTO reports (id) VALUES ('daily')");
            LockGrant earlier = locks.withLock("report", Duration.ZERO, grant -> grant);

            locks.runWithLock("report", Duration.ZERO, grant -> save(jdbc, grant, "new"));

            assertThatIllegalStateException().isThrownBy(() -> save(jdbc, earlier, "late"));
            assertThat(jdbc.queryForObject("SELECT body FROM reports", String.class))
                    .isEqualTo("new");
        }
    }

    private static void save(JdbcTemplate jdbc, LockGrant grant, String text) {
        String token = grant.token().toString();
        int rows = jdbc.update(
                "UPDATE reports SET body = ?, token = ? WHERE id = 'daily' AND token <= ?", text, token, token);
        if (rows == 0) {
            throw new IllegalStateException("a newer holder has written the report");
        }
    }

    @Test
    void exportRunsWithAPermit() {
        contexts.withBean(OrderExports.class)
                .run(context -> assertThat(context.getBean(OrderExports.class).export("42"))
                        .isEqualTo("exported 42"));
    }

    @Test
    void nodesDrawNumbersFromOneCounter() {
        ApplicationContextRunner node = contexts.withBean(OrderNumbers.class);

        node.run(first -> assertThat(first.getBean(OrderNumbers.class).next()).isEqualTo(1));
        node.run(second -> assertThat(second.getBean(OrderNumbers.class).next()).isEqualTo(2));
    }

    @Test
    void leaderImportsWithTheTokenOfItsTerm() {
        try (LoggedWork imported = new LoggedWork(FeedImporter.class);
                SyncElections other = SyncElections.using(nodes.node())) {
            contexts.withConfiguration(AutoConfigurations.of(SyncElectionAutoConfiguration.class))
                    .withUserConfiguration(Scheduling.class, FeedImporter.class)
                    .run(context -> {
                        eventually().until(() -> !imported.lines().isEmpty());
                        FencingToken token =
                                other.observe("importer").leader().orElseThrow().token();

                        assertThat(imported.lines()).contains("Importing with token " + token);
                    });
        }
    }

    @Test
    void clientCallsTheRegisteredInstance() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/orders/42", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("order 42".getBytes(UTF_8));
            }
        });
        server.start();
        try {
            contexts.withConfiguration(AutoConfigurations.of(SyncRegistrationAutoConfiguration.class))
                    .withPropertyValues(
                            "spring.application.name=orders",
                            "sync.registry.register=true",
                            "sync.registry.host=127.0.0.1",
                            "sync.registry.port=" + server.getAddress().getPort())
                    .run(orders -> {
                        SyncOwnRegistration own = orders.getBean(SyncOwnRegistration.class);
                        own.current().update(instance -> instance.withWeight(5));

                        assertThat(own.current().instance().weight()).isEqualTo(5);
                        contexts.withBean(OrdersClient.class).run(caller -> {
                            OrdersClient client = caller.getBean(OrdersClient.class);
                            eventually().ignoreExceptions().until(() -> "order 42".equals(client.order("42")));
                        });
                    });
        } finally {
            server.stop(0);
        }
    }

    @Test
    void excludedExceptionsEjectNoInstance() {
        try (SyncRegistry registry = SyncRegistry.using(nodes.node())) {
            registry.register(ServiceInstance.of("orders", "127.0.0.1", 0));
            registry.register(ServiceInstance.of("orders", "127.0.0.1", 0));
            OutlierOptions options =
                    OutlierOptions.defaults().withFailures(e -> !(e instanceof HttpClientErrorException));
            Balancer balancer = Balancer.of(
                    registry.instances("orders")::all, LoadBalancer.roundRobin(), options, TimeSource.system());

            failTenCalls(balancer, new HttpClientErrorException(HttpStatus.NOT_FOUND));
            assertThat(balancer.ejections()).isEmpty();
            failTenCalls(balancer, new IllegalStateException("no answer"));
            assertThat(balancer.ejections()).hasSize(1);
        }
    }

    private static void failTenCalls(Balancer balancer, RuntimeException failure) {
        Balancer.Call<String, RuntimeException> call = instance -> {
            throw failure;
        };
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> balancer.call(call)).isSameAs(failure);
        }
    }
}
