package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Release;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.web.BrowserApplication.Source;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks the formats that a browser takes from one node to another during an upgrade: the text of a version, and the messages and
 * event ids of streams. It reaches a node of the previous release and one of this build only through HTTP.
 */
@ServerTest
@TestInstance(Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls start() first.
@FullBuildTest
class BrowserReleaseTest {

    /** Each {@link Source} shows at least one of these keys. The last one needs escapes. */
    private static final List<String> KEYS = List.of("", "a/1", "a/2", "b/\"Zoë\"\n😀");

    /** The number of commits in {@link #write}. */
    private static final int COMMITS = 4;

    private static final int VERSIONS = 50;
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    private final Release release = Release.previous();

    private RedisServer redis;
    private SyncBackend backend;
    private SyncService service;
    private BrowserNode published;
    private BrowserNode current;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        redis = RedisServer.start(Durability.NONE);
        published = BrowserNode.ofRelease(release, redis.port(), directory);
        current = BrowserNode.ofThisBuild(redis.port(), directory);
        backend = RedisSyncBackend.builder(RedisURI.create(redis.uri())).build();
        service = SyncService.builder(backend).timeout(BOUND).build();
        published.awaitStart();
        current.awaitStart();
    }

    @AfterAll
    void stop() {
        published.kill();
        current.kill();
        service.close();
        backend.close();
        redis.close();
    }

    Stream<Arguments> directions() {
        return Stream.of(Arguments.of(published, current), Arguments.of(current, published));
    }

    Stream<Arguments> sourcesInBothDirections() {
        return Stream.of(Source.values())
                .flatMap(source -> directions().map(nodes -> Arguments.of(source, nodes.get()[0], nodes.get()[1])));
    }

    @Test
    void nodesRunTheirReleases() {
        assertThat(get(published, "/libraries").body())
                .contains("sync-core-" + release + ".jar", "sync-spring-boot-starter-" + release + ".jar");
        assertThat(ReleasedJars.appearIn(get(current, "/libraries").body())).isFalse();
    }

    @Test
    void versionHasTheReleasedTagAndJson() {
        RandomTrials.run(VERSIONS, random -> {
            String path = "/versions/" + BrowserApplication.numbers(anyVersion(random));

            HttpResponse<String> expected = get(published, path);
            HttpResponse<String> actual = get(current, path);

            assertThat(entityTag(actual)).isEqualTo(entityTag(expected));
            assertThat(actual.body()).isEqualTo(expected.body());
        });
    }

    @ParameterizedTest
    @MethodSource("directions")
    void otherNodeParsesEachFormOfAVersion(BrowserNode writer, BrowserNode reader) {
        RandomTrials.run(VERSIONS, random -> {
            String numbers = BrowserApplication.numbers(anyVersion(random));
            HttpResponse<String> written = get(writer, "/versions/" + numbers);
            String tag = entityTag(written);
            ObjectNode json = JsonMapper.shared().readValue(written.body(), ObjectNode.class);
            JsonNode afterJavaScript =
                    json.deepCopy().put("link", (long) json.get("link").asDouble());

            String header = random.of(tag, "W/" + tag, tag.replace("\"", ""));
            JsonNode body =
                    random.of(afterJavaScript, json.get("text"), json.deepCopy().without("text"));

            assertThat(parseHeader(reader, header)).as(header).isEqualTo(numbers);
            assertThat(parseJson(reader, body)).as("%s", body).isEqualTo(numbers);
        });
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void sameCommitsGiveTheReleasedMessages(Source source) throws IOException {
        SyncMap<String> map = newMap();
        try (Page expected = new Page(published, map, source);
                Page actual = new Page(current, map, source)) {
            String last = write(map, "first");

            assertThat(actual.messagesUntil(last)).hasSize(1 + COMMITS).isEqualTo(expected.messagesUntil(last));
        }
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void existingEntriesGiveTheReleasedContents(Source source) throws IOException {
        SyncMap<String> map = newMap();
        String last = write(map, "first");
        map.put("c", "a later change of another key");

        try (Page expected = new Page(published, map, source);
                Page actual = new Page(current, map, source)) {
            assertThat(actual.messagesUntil(last)).hasSize(1).isEqualTo(expected.messagesUntil(last));
        }
    }

    @ParameterizedTest
    @MethodSource("sourcesInBothDirections")
    void otherNodeResumesWithoutAGapOrNewContents(Source source, BrowserNode first, BrowserNode second)
            throws IOException {
        SyncMap<String> map = newMap();
        try (Page staying = new Page(first, map, source)) {
            staying.messagesUntil(write(map, "received"));
            String idOfChange = staying.lastId();
            String idOfContents = idOfContents(first, map, source);
            String missed = write(map, "missed");
            int before = staying.messagesUntil(missed).size();

            try (Page afterChange = new Page(second, map, source, LAST_EVENT_ID, idOfChange);
                    Page afterContents = new Page(second, map, source, LAST_EVENT_ID, idOfContents)) {
                List<Page> resumed = List.of(afterChange, afterContents);
                for (Page page : resumed) {
                    assertThat(page.messagesUntil(missed))
                            .hasSize(second.equals(current) ? 1 : COMMITS)
                            .noneMatch(message -> message.get("reset").asBoolean());
                    assertThat(page.tab.values()).isEqualTo(staying.tab.values());
                }
                String last = write(map, "live");

                List<JsonNode> live = staying.messagesUntil(last).subList(before, before + COMMITS);
                resumed.forEach(page -> assertThat(page.messagesUntil(last)).endsWith(live.toArray(JsonNode[]::new)));
            }
        }
    }

    private static String idOfContents(BrowserNode node, SyncMap<String> map, Source source) throws IOException {
        try (Page page = new Page(node, map, source)) {
            return page.lastId();
        }
    }

    private static Version anyVersion(RandomValues random) {
        return random.oneOf(
                () -> new Version(
                        random.between(1L, Long.MAX_VALUE), random.between(0L, Long.MAX_VALUE), random.anyLong()),
                () -> new Version(random.between(1L, 99L), random.between(0L, 99L), random.between(-99L, 99L)),
                () -> Version.ABSENT);
    }

    private static HttpResponse<String> get(BrowserNode node, String path) {
        return node.send(node.request(path), BodyHandlers.ofString());
    }

    private static String entityTag(HttpResponse<?> response) {
        return response.headers().firstValue("ETag").orElseThrow();
    }

    private static String parseHeader(BrowserNode node, String header) {
        return node.send(node.request("/versions/header").header("If-Match", header), BodyHandlers.ofString())
                .body();
    }

    private static String parseJson(BrowserNode node, JsonNode json) {
        HttpRequest.Builder request = node.request("/versions/json")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json.toString()));
        return node.send(request, BodyHandlers.ofString()).body();
    }

    private SyncMap<String> newMap() {
        return service.map(BrowserApplication.topic(UUID.randomUUID().toString()));
    }

    /** Writes the keys, writes them twice in one commit, removes them and writes them again. Returns their last value. */
    private static String write(SyncMap<String> map, String label) {
        String last = label + " 4";
        map.commit(commit -> KEYS.forEach(key -> commit.put(key, label + " 1")));
        map.commit(commit -> KEYS.forEach(key -> commit.put(key, label + " 2").put(key, label + " 3")));
        map.commit(commit -> KEYS.forEach(commit::delete));
        map.commit(commit -> KEYS.forEach(key -> commit.put(key, last)));
        return last;
    }

    /** Records the messages of a stream. The constructor waits until the page is current. */
    private static final class Page implements AutoCloseable {

        private final List<JsonNode> messages = new CopyOnWriteArrayList<>();
        private final Tab tab = new Tab(this::add);
        private final InputStream body;

        Page(BrowserNode node, SyncMap<String> map, Source source, String... headers) {
            HttpRequest.Builder request = node.request("/streams/" + map.topic().name() + "/" + source);
            body = node.send(headers.length == 0 ? request : request.headers(headers), BodyHandlers.ofInputStream())
                    .body();
            new Thread(() -> tab.receive(body)).start();
            eventually().untilAsserted(() -> assertThat(tab.statuses()).contains("CURRENT"));
        }

        /** Sorts the contents of a map, whose order is unspecified. */
        private void add(JsonNode message) {
            if (message.get("reset").asBoolean() && message.get("changes") instanceof ArrayNode changes) {
                List<JsonNode> sorted = new ArrayList<>(changes.values());
                sorted.sort(Comparator.comparing(change -> change.get("key").asString()));
                changes.removeAll().addAll(sorted);
            }
            messages.add(message);
        }

        List<JsonNode> messagesUntil(String value) {
            eventually().untilAsserted(() -> assertThat(tab.values()).containsValue(value));
            return List.copyOf(messages);
        }

        String lastId() {
            return tab.id();
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
