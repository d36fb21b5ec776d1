package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lease.LossReason;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Follows the runbook's entries on locks, semaphores, elections, the registry and shards, with the requests on the page. */
@ServerTest
class CoordinationRunbookTest {

    private static final Pattern CURL = Pattern.compile(
            "curl \\S+ '?localhost:8080([^'\\s]+)'?(?: -H 'Content-Type: application/json' \\\\\\s+-d '([^']+)')?");

    private static final HttpClient client = HttpClient.newHttpClient();
    private static ConfigurableApplicationContext node;

    @BeforeAll
    static void start() {
        node = new SpringApplicationBuilder(WholeApplication.class)
                .bannerMode(Banner.Mode.OFF)
                .properties("server.port=0", "server.address=127.0.0.1")
                .properties("management.endpoints.web.exposure.include=syncadmin")
                .properties("management.endpoint.syncadmin.access=unrestricted")
                .run();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void stuckLock() throws Exception {
        SyncLocks locks = node.getBean(SyncLocks.class);
        try (LockGrant stuck = locks.tryLock("order:42", BOUND).orElseThrow()) {
            CompletableFuture<LossReason> lost = new CompletableFuture<>();
            stuck.onLost(lost::complete);
            var waiter = locks.tryLockAsync("order:42", BOUND);
            List<Request> checks = requests("A lock seems stuck");
            assertThat(checks.get(0).send(200).at("/resources/0/id").asString()).isEqualTo("order:42");
            JsonNode lock = checks.get(1).send(200);
            assertThat(lock.at("/details/holders/0").propertyNames()).contains("owner", "token", "since");
            Request release = requests("Removing a stuck lock").get(0).accepting(lock);

            release.send(200);

            assertThat(lost).succeedsWithin(BOUND).isEqualTo(LossReason.GONE);
            try (LockGrant next = waiter.join().orElseThrow()) {
                release.send(409);
                assertThat(next.token()).isGreaterThan(stuck.token());
            }
        }
    }

    @Test
    void stuckPermit() throws Exception {
        var semaphore = node.getBean(SyncSemaphores.class).semaphore("order:42", 1);
        try (Permit stuck = semaphore.tryAcquire(BOUND).orElseThrow()) {
            releaseAsDocumented("semaphores", "order:42");

            semaphore.tryAcquire(BOUND).orElseThrow().close();
            eventually().until(() -> !stuck.isValid());
        }
    }

    @Test
    void minimumHoldOfShedLock() throws Exception {
        LockProvider provider = node.getBean(LockProvider.class);
        var task = new LockConfiguration(Instant.now(), "report", Duration.ofHours(2), Duration.ofHours(1));
        provider.lock(task).orElseThrow().unlock();
        assertThat(provider.lock(task)).isEmpty();

        releaseAsDocumented("locks", "shedlock:report");

        provider.lock(task).orElseThrow().unlock();
    }

    @Test
    void lockOfSpringIntegration() throws Exception {
        LockRegistry<?> registry = node.getBean(LockRegistry.class);
        Lock lock = registry.obtain("nightly report");
        lock.lock();
        try {
            Request find = requests("A lock seems stuck").get(1).replacing("order:42", "integration:nightly%20report");
            assertThat(find.send(200).at("/details/holderCount").asInt()).isOne();
        } finally {
            lock.unlock();
        }
    }

    private static void releaseAsDocumented(String kind, String id) throws Exception {
        JsonNode resource = requests("A lock seems stuck")
                .get(1)
                .replacing("locks", kind)
                .replacing("order:42", id)
                .send(200);
        requests("Removing a stuck lock")
                .get(0)
                .replacing("locks", kind)
                .replacing("order:42", id)
                .accepting(resource)
                .send(200);
    }

    @Test
    void hungLeader() throws Exception {
        Request check = requests("The leader changes, or there is none").get(0);
        check.send(404);
        try (Candidacy first = join();
                Candidacy second = join()) {
            JsonNode election = eventually()
                    .until(
                            () -> check.send(200),
                            found -> found.at("/details/candidates").size() == 1);
            assertThat(first.isLeader()).isTrue();

            requests("Replacing a leader").get(0).accepting(election).send(200);

            eventually().until(() -> second.isLeader() && !first.isLeader());
        }
    }

    private static Candidacy join() {
        Candidacy candidacy = node.getBean(SyncElections.class).join("importer", new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {}

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        });
        assertThat(candidacy.whenDecided()).succeedsWithin(BOUND);
        return candidacy;
    }

    @Test
    void instanceOutOfService() throws Exception {
        DiscoveryClient discovery = node.getBean(DiscoveryClient.class);
        Request check = requests("A service has no instances").get(0);
        List<Request> actions = requests("Taking an instance out of service");
        check.send(404);
        Registration registration = node.getBean(SyncRegistry.class)
                .register(ServiceInstance.of("orders", "10.0.0.7", 8080).withId("10.0.0.7:8080"));
        try (registration) {
            assertThat(discovery.getInstances("orders")).hasSize(1);

            actions.get(0).accepting(check.send(200)).send(200);

            eventually().until(() -> discovery.getInstances("orders").isEmpty());
            JsonNode service = check.send(200);
            assertThat(service.at("/details/instances/0/status").asString()).isEqualTo("OUT_OF_SERVICE");

            actions.get(1).accepting(service).send(200);

            eventually().until(() -> discovery.getInstances("orders").size() == 1);
        }
    }

    @Test
    void shardsWithoutOwner() throws Exception {
        ShardOptions limited = ShardOptions.defaults().withMaxShards(1);
        try (ShardGroup group = node.getBean(SyncShards.class).join("tenants", 4, limited, new ShardListener() {})) {
            eventually().until(() -> group.owned().size() == 1);

            JsonNode shards = requests("Shards have no owner").get(0).send(200);

            assertThat(shards.at("/problems/0").asString()).isEqualTo("3 of 4 shards have no owner.");
            assertThat(shards.at("/details/members/0/maxShards").asInt()).isOne();
        }
    }

    /** Returns the {@code curl} commands between a heading and the next one. */
    private static List<Request> requests(String heading) {
        String section = Stream.of(
                        Repository.read("docs/operations/runbook-recipes.md").split("(?m)^#+ "))
                .filter(text -> text.startsWith(heading))
                .findAny()
                .orElseThrow();
        return CURL.matcher(section)
                .results()
                .map(curl -> new Request(curl.group(1), curl.group(2)))
                .toList();
    }

    private record Request(String path, @Nullable String body) {

        Request replacing(String text, String replacement) {
            return new Request(path.replace(text, replacement), body == null ? null : body.replace(text, replacement));
        }

        /** Fills the placeholders from the first offer of the resource. */
        Request accepting(JsonNode resource) {
            return replacing("TARGET", resource.at("/actions/0/target").asString())
                    .replacing("EXPECTED", resource.at("/actions/0/expected").asString());
        }

        JsonNode send(int status) throws IOException, InterruptedException {
            String port = node.getEnvironment().getRequiredProperty("local.server.port");
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
            if (body != null) {
                request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
            }
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
            return JsonMapper.shared().readTree(response.body());
        }
    }
}
