package io.distsync.boot.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.NoteController.Note;
import io.distsync.version.Version;
import java.math.BigDecimal;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.converter.autoconfigure.HttpMessageConvertersAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs the example in docs/state/editing.md, and edits as a script does. */
class VersionExamplesTest {

    private static final Topic<Note> NOTES = Topic.of(Note.class);

    private final ExampleNodes nodes = new ExampleNodes();
    private final SyncMap<Note> stored = nodes.node().map(NOTES);
    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    JacksonAutoConfiguration.class,
                    HttpMessageConvertersAutoConfiguration.class,
                    WebMvcAutoConfiguration.class))
            .withPropertyValues("sync.timeout=60s")
            .withBean(SyncBackend.class, nodes::connect)
            .withBean(NoteController.class)
            .withBean(ScriptController.class);

    @RestController
    record ScriptController(SyncMap<Note> notes) {

        @GetMapping("/versioned-notes/{id}")
        ResponseEntity<Versioned<Note>> readVersioned(@PathVariable String id) {
            return ResponseEntity.of(notes.get(id));
        }

        @PostMapping("/versioned-notes/{id}")
        boolean saveVersioned(@PathVariable String id, @RequestBody Versioned<Note> edited) {
            return notes.compareAndSet(id, edited.version(), edited.value()).isCommitted();
        }

        @GetMapping("/link")
        long link(@RequestParam Version version) {
            return version.link();
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void entityTagGuardsAnEdit() {
        stored.put("1", new Note("first"));
        withClient(client -> {
            String tag = client.get().uri("/notes/1").exchange().getResponse().getHeader("ETag");

            assertThat(put(client, String.valueOf(tag), "second")).hasStatusOk();
            assertThat(put(client, String.valueOf(tag), "third")).hasStatus(HttpStatus.PRECONDITION_FAILED);
            assertThat(put(client, "\"yesterday\"", "third")).hasStatus(HttpStatus.BAD_REQUEST);
            assertThat(client.get().uri("/link").param("version", "1-2@ff")).hasBodyTextEqualTo("255");
        });
        assertThat(stored.get("1")).map(Versioned::value).contains(new Note("second"));
    }

    @Test
    void absentCreatesANoteOnce() {
        withClient(client -> {
            assertThat(put(client, "*", "first")).hasStatus(HttpStatus.BAD_REQUEST);
            assertThat(put(client, "absent", "first")).hasStatusOk();
            assertThat(put(client, "absent", "second"))
                    .hasStatus(HttpStatus.PRECONDITION_FAILED)
                    .hasBodyTextEqualTo("{\"content\":\"first\"}");
        });
    }

    @Test
    void editOfADeletedNoteFailsWithoutABody() {
        Version seen = stored.put("1", new Note("first")).version();
        stored.remove("1");

        withClient(client -> {
            MvcTestResult result = put(client, seen.toString(), "second");
            assertThat(result).hasStatus(HttpStatus.PRECONDITION_FAILED).hasBodyTextEqualTo("");
        });
    }

    @Test
    void versionSurvivesAScriptThatRoundsItsLink() {
        stored.put("1", new Note("first"));
        withClient(client -> {
            for (int i = 0; i < 20; i++) {
                ObjectNode note = read(client);
                assertThat(note.propertyNames()).containsExactly("value", "version", "present");
                ObjectNode version = note.withObject("version");
                assertThat(version.propertyNames()).contains("epoch", "revision", "link", "text");
                version.put("link", new BigDecimal(version.get("link").doubleValue()).toBigInteger());

                assertThat(post(client, note)).hasBodyTextEqualTo("true");
                assertThat(post(client, note)).hasBodyTextEqualTo("false");
            }
        });
    }

    @Test
    void numbersAloneAndTextAloneAreComparedExactly() {
        stored.put("1", new Note("first"));
        withClient(client -> {
            ObjectNode note = read(client);
            ObjectNode numbers = note.withObject("version").without("text");
            long link = numbers.get("link").longValue();
            numbers.put("link", link ^ 1);
            assertThat(post(client, note)).hasBodyTextEqualTo("false");
            numbers.put("link", link);
            assertThat(post(client, note)).hasBodyTextEqualTo("true");

            note.set("version", read(client).at("/version/text"));
            assertThat(post(client, note)).hasBodyTextEqualTo("true");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"\"", "\"1-2\"", "7", "{}", "[]"})
    void malformedTextIsRejectedAlthoughTheNumbersAreRight(String text) {
        stored.put("1", new Note("first"));
        withClient(client -> {
            ObjectNode note = read(client);
            note.withObject("version").set("text", JsonMapper.shared().readTree(text));

            assertThat(post(client, note)).hasStatus(HttpStatus.BAD_REQUEST);
        });
    }

    @Test
    void storedVersionHasNoText() {
        Topic<Version> checkpoint = Topic.of("checkpoint", Version.class);
        nodes.node().send(checkpoint.withName("plain"), new Version(1, 2, 3));

        application.run(context -> {
            context.getBean(SyncService.class).send(checkpoint, new Version(1, 2, 3));
        });

        assertThat(storedJson("checkpoint")).isEqualTo(storedJson("plain")).doesNotContain("text");
    }

    private String storedJson(String topic) {
        var page = nodes.connect()
                .read(topic, Selection.keys(""))
                .toCompletableFuture()
                .join();
        return new String(page.entries().get(0).payload().bytes(), UTF_8);
    }

    private void withClient(Consumer<MockMvcTester> test) {
        application.run(context -> test.accept(MockMvcTester.from(context)));
    }

    private static MvcTestResult put(MockMvcTester client, String tag, String content) {
        return client.put()
                .uri("/notes/1")
                .header("If-Match", tag)
                .contentType(MediaType.APPLICATION_JSON)
                .content("{\"content\":\"" + content + "\"}")
                .exchange();
    }

    private static ObjectNode read(MockMvcTester client) {
        MvcTestResult result = client.get().uri("/versioned-notes/1").exchange();
        byte[] body = result.getResponse().getContentAsByteArray();
        return (ObjectNode) JsonMapper.shared().readTree(body);
    }

    private static MvcTestResult post(MockMvcTester client, ObjectNode note) {
        return client.post()
                .uri("/versioned-notes/1")
                .contentType(MediaType.APPLICATION_JSON)
                .content(note.toString())
                .exchange();
    }
}
