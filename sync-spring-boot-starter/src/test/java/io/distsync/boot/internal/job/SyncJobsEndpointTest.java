package io.distsync.boot.internal.job;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.distsync.backend.Commit;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.WholeApplication;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the kind {@code jobs} of the endpoint {@code syncadmin} over HTTP, on a node that has scheduled no job. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ServerTest
class SyncJobsEndpointTest {

    private final HttpClient client = HttpClient.newHttpClient();
    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final OtherNode other = new OtherNode(store);
    private volatile Consumer<Commit> beforeCommit = commit -> {};
    private ConfigurableApplicationContext context;

    @BeforeAll
    void start() throws IOException {
        SyncBackend backend = mock(SyncBackend.class, delegatesTo(store));
        doAnswer(call -> CompletableFuture.completedFuture(call.<Commit>getArgument(0))
                        .thenAccept(beforeCommit)
                        .thenCompose(allowed -> store.commit(call.getArgument(0))))
                .when(backend)
                .commit(any());
        context = run(new SpringApplicationBuilder(WholeApplication.class)
                .bannerMode(Banner.Mode.OFF)
                .initializers(it -> it.getBeanFactory().registerSingleton("backend", backend))
                .properties(
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "sync.jobs.namespace=default",
                        "management.endpoints.web.exposure.include=sync,syncadmin",
                        "management.endpoint.syncadmin.access=unrestricted"));
    }

    ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
        return application.run();
    }

    @AfterEach
    void repairTheStore() {
        beforeCommit = commit -> {};
    }

    @AfterAll
    void stop() {
        other.close();
        if (context != null) {
            context.close();
        }
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reports.daily.json", "/a//b/../c/", " 报表 😀 a+b&c=d,e;f%2F?# "})
    void everyCommandReachesAJobOfAnotherNode(String name) throws Exception {
        AtomicInteger runs = new AtomicInteger();
        other.schedule(name, run -> runs.incrementAndGet());
        assertThat(get("syncadmin/jobs", 200).at("/resources").findValuesAsString("name"))
                .contains(name);

        command(name, "pause", 200);
        assertThat(job(name, 200).at("/details/state").asString()).isEqualTo("PAUSED");
        command(name, "resume", 200);
        command(name, "run", 200);
        OtherNode.awaitIdle(other.jobs);

        JsonNode job = job(name, 200);
        assertThat(runs).hasValue(1);
        assertThat(job.at("/details/state").asString()).isEqualTo("WAITING");
        assertThat(job.at("/details/local").asBoolean()).isFalse();
        assertThat(job.at("/details/runs/0/outcome").asString()).isEqualTo("SUCCEEDED");
        assertThat(job.at("/details/runs/0/node").asString()).isEqualTo("other");

        other.jobs.unschedule(name);
        command(name, "delete", 200);
        job(name, 404);
    }

    @Test
    void runningJobShowsItsAttemptAndCannotBeDeleted() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        other.schedule("slow", run -> end.await());
        try {
            command("slow", "run", 200);
            eventually()
                    .until(() -> job("slow", 200).at("/details/runningCount").asInt() == 1);

            assertThat(job("slow", 200).at("/details/runs/0/token").asString()).isNotEmpty();
            assertThat(command("slow", "delete", 409).toString()).contains("not-applied", "is running");
        } finally {
            end.countDown();
        }
    }

    @Test
    void noEndpointShowsTheMessageOfAnException() throws Exception {
        other.schedule("failing", run -> {
            throw new IllegalStateException("card 4111");
        });
        command("failing", "run", 200);
        OtherNode.awaitIdle(other.jobs);

        for (String path : new String[] {"syncadmin/jobs?id=failing@default", "syncadmin/jobs", "sync"}) {
            assertThat(get(path, 200).toString())
                    .contains("java.lang.IllegalStateException")
                    .doesNotContain("card 4111");
        }
    }

    @Test
    void invalidRequestsNameTheProblem() throws Exception {
        assertThat(post("nobody@default", "run", "", 409).toString()).contains("no such job");
        assertThat(post("nobody@default", "stop", "", 400).toString()).contains("no action named 'stop'");
        assertThat(post("nobody", "run", "", 400).toString()).contains("NAME@NAMESPACE");
    }

    @Test
    void commandThatDoesNotReachTheStoreIsNotApplied() throws Exception {
        other.schedule("unreached", run -> {});
        beforeCommit = commit -> {
            throw new ServiceClosedException("the backend is closed");
        };

        assertThat(command("unreached", "delete", 503).at("/outcome").asString())
                .isEqualTo("not-applied");
        assertThat(job("unreached", 200).at("/details/state").asString()).isEqualTo("WAITING");
    }

    @Test
    void deletionThatFailsHalfWayIsUnknown() throws Exception {
        other.schedule("half", run -> {});
        AtomicInteger commits = new AtomicInteger();
        beforeCommit = commit -> {
            if (commit.topic().startsWith("sync.jobs:") && commits.incrementAndGet() > 1) {
                throw new RejectedException("the store is full");
            }
        };

        assertThat(command("half", "delete", 504).at("/outcome").asString()).isEqualTo("unknown");
        assertThat(job("half", 200).at("/details/state").asString()).isEqualTo("PAUSED");
    }

    private JsonNode job(String name, int status) throws Exception {
        return get("syncadmin/jobs?id=" + URLEncoder.encode(name + "@default", UTF_8), status);
    }

    private JsonNode command(String name, String command, int status) throws Exception {
        return post(
                name + "@default",
                command,
                job(name, 200).at("/actions/0/expected").asString(),
                status);
    }

    private JsonNode get(String path, int status) throws Exception {
        return send(request(path), status);
    }

    private JsonNode post(String id, String action, String expected, int status) throws Exception {
        Map<String, String> body = Map.of("id", id, "action", action, "expected", expected);
        return send(
                request("syncadmin/jobs")
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                JsonMapper.shared().writeValueAsString(body))),
                status);
    }

    private HttpRequest.Builder request(String path) {
        String port = context.getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + path));
    }

    private JsonNode send(HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }
}
