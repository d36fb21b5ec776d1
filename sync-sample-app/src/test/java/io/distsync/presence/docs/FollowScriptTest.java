package io.distsync.presence.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.web.SyncStream;
import io.distsync.sample.Browser;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** Tests {@code follow.js} in the locally installed browser, through a relay that injects faults. */
@ServerTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullBuildTest
class FollowScriptTest {

    private static final Topic<String> TOPIC = Topic.of("notes", String.class);

    private static final String RECORDER = """
        Object.assign(window, await import('/distsync/follow.js'), { calls: [], last: {} });
        window.record = (contents, status, cause) => calls.push(last = { contents, status, ...cause, at: Date.now() });
        window.resets = () => calls.filter(call => call.message?.reset).length;
        """;

    @RestController
    @EnableAutoConfiguration
    static class NotesApplication {

        record Count(long count) {}

        private final SyncMap<String> notes;

        NotesApplication(SyncService sync) {
            notes = sync.map(TOPIC);
        }

        @GetMapping(path = "/", produces = "text/html")
        String page() {
            return "<p>Notes</p>";
        }

        @GetMapping(path = "/example", produces = "text/html;charset=UTF-8")
        String example() {
            return Repository.read("docs/start/existing-application.md").replaceFirst("(?s).*?```html(.*?)```.*", "$1");
        }

        @GetMapping("/visits/live")
        SyncStream<Count> visits() {
            return SyncStream.ofEntry(notes, "a").map(note -> new Count(Long.parseLong(note)));
        }

        @GetMapping("/notes")
        SyncStream<String> notes() {
            return SyncStream.of(notes);
        }

        @GetMapping("/private")
        SyncStream<String> refused() {
            throw new SecurityException("not logged in");
        }

        @ExceptionHandler
        ResponseEntity<Map<String, String>> onRefusal(SecurityException refusal) {
            return ResponseEntity.status(401).body(Map.of("error", "not logged in"));
        }

        /** The header chooses the status of the response. */
        @GetMapping("/note")
        ResponseEntity<SyncStream<String>> note(@RequestHeader(defaultValue = "200") int answer) {
            return answer == 200
                    ? ResponseEntity.ok(SyncStream.ofEntry(notes, "a"))
                    : ResponseEntity.status(answer).location(URI.create("/")).build();
        }
    }

    private final int port = Ports.free();

    @AutoClose
    private Browser browser;

    @AutoClose
    private ConfigurableApplicationContext node;

    private SyncMap<String> notes;
    private FaultProxy relay;
    private String tab;

    @BeforeAll
    void start() throws IOException {
        browser = Browser.open();
        node = run(port, "--sync.streams.keep-alive=500ms");
        notes = node.getBean(SyncService.class).map(TOPIC);
    }

    private static ConfigurableApplicationContext run(int port, String setting) {
        return SpringApplication.run(
                NotesApplication.class,
                "--spring.config.name=none",
                "--sync.mode=local",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                setting);
    }

    @BeforeEach
    void openPage() {
        notes.put("a", "1");
        relay = FaultProxy.to(port);
        tab = openTab();
    }

    @AfterEach
    void closePage() {
        browser.closeTab(tab);
        relay.close();
    }

    private String openTab() {
        String opened = browser.openPlainTab("http://127.0.0.1:" + relay.port());
        browser.script(RECORDER);
        return opened;
    }

    private void awaitCurrent(String value) {
        browser.awaitTrue("last.status === 'CURRENT' && last.contents === '" + value + "'");
    }

    @Test
    void pageOfTheManualShowsTheState() {
        browser.visit("http://127.0.0.1:" + port + "/example");
        browser.awaitTrue("document.title === '1 CURRENT'");
    }

    @Test
    void maximumAgeShowsNoInterruption() {
        int agingPort = Ports.free();
        try (ConfigurableApplicationContext aging = run(agingPort, "--sync.streams.max-age=1s")) {
            browser.visit("http://127.0.0.1:" + agingPort);
            browser.script(RECORDER
                    + "window.requests = 0; followMap('notes', record, { headers: () => ({ n: ++requests }) })");
            browser.awaitTrue("last.status === 'CURRENT'");
            browser.script("calls.length = 0");

            browser.awaitTrue("requests > 3");
            aging.getBean(SyncService.class).map(TOPIC).put("b", "2");

            browser.awaitTrue("last.contents.has('b')");
            assertThat(browser.script("return calls.map(call => call.status + ' ' + call.message?.reset)"))
                    .isEqualTo(List.of("CURRENT false"));
        }
    }

    @Test
    void mapKeepsEachCharacterAcrossChunksAndAppliesRemovals() {
        String text = "\n\ndata:\r\u2028\u00e9\ud83d\ude00".repeat(10_000);
        browser.script("followMap('notes', record)");
        browser.awaitTrue("last.status === 'CURRENT'");
        notes.commit(commit -> commit.put("b", text).delete("a"));

        browser.awaitTrue("last.contents.has('b')");
        assertThat(browser.script("return Object.fromEntries(last.contents)")).isEqualTo(Map.of("b", text));
    }

    @Test
    @DisplayName("F70: the script resumes after a 502 of nginx, which closes an EventSource")
    void resumesAfterABadGateway(@TempDir Path directory) throws IOException {
        try (Nginx nginx = Nginx.withDefaults(directory, List.of(relay.port()))) {
            browser.visit("http://127.0.0.1:" + nginx.port());
            browser.script(RECORDER + "followState('note', record); window.source = new EventSource('note')");
            awaitCurrent("1");
            relay.refuse(true);
            relay.cut();
            browser.awaitTrue("source.readyState === EventSource.CLOSED");
            browser.awaitTrue("last.status === 'OFFLINE' && /502/.test(last.error)");
            notes.put("a", "2");
            relay.refuse(false);

            awaitCurrent("2");
            assertThat(browser.script("return resets()")).isEqualTo(1L);
        }
    }

    @Test
    @DisplayName("F69: the script notices a silent relay, and reconnects")
    void noticesSilence() {
        browser.script(
                "let count = 0; followState('note', record, { headers: () => ({ Attempt: `attempt-${++count}.` }) })");
        awaitCurrent("1");
        relay.holdRepliesTo("attempt-1.");
        notes.put("a", "2");

        awaitCurrent("2");
        assertThat(browser.script("return calls.some(call => call.status === 'OFFLINE' && /silent/.test(call.error))"))
                .isEqualTo(true);
    }

    @Test
    @DisplayName("F69: at 1 Mbit/s, the script calls no old value current, and skips the backlog of a busy entry")
    void slowPageSkipsItsBacklog() {
        browser.devTools("Network.enable", Map.of());
        browser.devTools(
                "Network.emulateNetworkConditions",
                Map.of("offline", false, "latency", 0, "downloadThroughput", 125_000, "uploadThroughput", -1));
        browser.script("followState('note', record)");
        awaitCurrent("1");
        try (SteadyWrites writes =
                new SteadyWrites(count -> notes.put("a", System.currentTimeMillis() + "x".repeat(20_000)))) {
            browser.awaitTrue("resets() > 1");
            writes.finish();
        }
        notes.put("a", "last");
        awaitCurrent("last");

        // The tolerance is two seconds. The rest is a margin for a busy machine.
        assertThat((Long) browser.script("""
            return Math.max(...calls.filter(call => call.status === 'CURRENT' && call.message && call.contents.endsWith('x'))
              .map(call => call.at - parseInt(call.contents)), 0)
            """))
                .as("the greatest age of a current value, in milliseconds")
                .isLessThan(8_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 302})
    void renewsItsHeadersAndReportsADenial(int status) {
        browser.script("window.answer = 200; followState('note', record, { headers: async () => ({ answer }) })");
        awaitCurrent("1");
        browser.script("answer = " + status);
        relay.cut();

        browser.awaitTrue("last.status === 'DENIED' && last.error instanceof Error");
    }

    @Test
    void denialThatAnExceptionHandlerWritesAsJsonIsReported() {
        browser.script("followState('private', record)");

        browser.awaitTrue("last.error instanceof Error");
        assertThat(browser.script("return last.status")).isEqualTo("DENIED");
    }

    @Test
    void retriesAfterAFailedTokenAndOnANodeWithoutTheEndpoint() {
        browser.script("""
            const attempts = [() => Promise.reject(new Error('no token')), () => ({ answer: 404 })];
            followState('note', record, { headers: () => attempts.shift()?.() })
            """);

        awaitCurrent("1");
        assertThat(browser.script("return calls.map(call => call.error).join()"))
                .asString()
                .contains("no token", "404");
    }

    @Test
    void hiddenTabsFreeTheirConnectionsAndResume() {
        browser.script("followState('note', record)");
        awaitCurrent("1");
        List<String> others = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            others.add(openTab());
            browser.script("followState('note', record)");
            awaitCurrent("1");
        }
        notes.put("a", "2");
        others.forEach(browser::closeTab);
        browser.show(tab);

        awaitCurrent("2");
        assertThat((List<?>) browser.script("return calls.map(call => call.status)"))
                .anyMatch("PAUSED"::equals);
        assertThat(browser.script("return resets()")).isEqualTo(1L);
    }

    /** Six open streams would block the seventh. */
    @Test
    void stopInTheListenerEndsItsCallsAndFreesTheConnection() {
        browser.script("""
            window.counts = Array(7).fill(0);
            counts.forEach((_, i) => {
              const stop = followState('note', (value) => value && ++counts[i] && stop());
            });
            followState('note', record);
            """);
        awaitCurrent("1");
        notes.put("a", "2");
        awaitCurrent("2");

        browser.awaitTrue("counts.every(count => count === 1)");
    }

    @Test
    void failingListenerKeepsItsStream() {
        browser.script("followState('note', (...call) => { record(...call); throw new Error('a bug of the page') })");
        awaitCurrent("1");
        notes.put("a", "2");

        awaitCurrent("2");
        assertThat(browser.consoleWarnings()).anyMatch(warning -> warning.contains("a bug of the page"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"followMap('note', record)", "followState('notes', record)"})
    void wrongFunctionNamesTheRightOne(String call) {
        browser.script(call);

        browser.awaitTrue("last.status === 'FAILED' && /; use follow/.test(last.error)");
    }

    @Test
    void failedStreamRecoversWithNewContents() {
        browser.script("followState('visits/live', record)");
        browser.awaitTrue("last.status === 'CURRENT'");
        notes.put("a", "no number");
        browser.awaitTrue("last.status === 'FAILED'");
        notes.put("a", "2");

        browser.awaitTrue("last.status === 'CURRENT' && last.contents.count === 2");
    }
}
