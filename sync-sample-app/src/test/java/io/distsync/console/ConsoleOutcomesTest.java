package io.distsync.console;

import static io.distsync.console.Operator.link;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backup.SyncBackups;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.console.Ledger.Deposited;
import io.distsync.election.SyncElections;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.sample.Browser;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

/** Compares what the console reports with what has happened. The page comes from one node, and the work runs on the other. */
@ServerTest
@FullBuildTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleOutcomesTest {

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private ConfigurableApplicationContext one;
    private ConfigurableApplicationContext other;
    private RedisServer redis;
    private Browser browser;
    private Operator operator;
    private Path backups;

    record Limit(int requests) {}

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        backups = directory;
        browser = closeLater(Browser.open());
        redis = closeLater(RedisServer.start(Durability.NONE));
        one = closeLater(ConsoleNode.start(
                "web-1",
                redis.port(),
                "spring.profiles.active=prod,eu",
                "pool.texts.greeting=Hello",
                "sync.restore.directory=" + backups));
        other = closeLater(ConsoleNode.start("web-2", redis.port()));
        operator = operatorOf(one);
    }

    private Operator operatorOf(ConfigurableApplicationContext node) {
        return new Operator(
                browser,
                "http://127.0.0.1:" + node.getEnvironment().getProperty("local.server.port") + "/actuator/syncconsole");
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.consoleWarnings())
                .allMatch(warning -> warning.contains("the server responded with a status"));
    }

    @Test
    @DisplayName("O46: a backup is saved and called complete only if all of it has arrived")
    void cutBackupIsNotSaved(@TempDir Path downloads) throws IOException {
        other.getBean(SyncService.class).send(Topic.of("large", String.class), "x".repeat(300_000));
        browser.devTools(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
        operator.signIn("olga", "?page=backup");
        long header = 16;
        long frame = 65_544;

        download(offset -> offset < 131_072, "The backup failed. The 131.1 kB that arrived are not a whole backup.");
        download(offset -> offset < header + frame, "not a whole backup");
        download(offset -> (offset - header) / frame != 1, "not a whole backup");
        assertThat(downloads).isEmptyDirectory();

        download(offset -> true, "The backup is complete.");
        eventually().untilAsserted(() -> assertThat(downloads).isDirectoryContaining("glob:**.backup"));
        try (Stream<Path> files = Files.list(downloads)) {
            Path file = files.filter(each -> each.toString().endsWith(".backup"))
                    .findAny()
                    .orElseThrow();
            assertThat(SyncBackups.verify(file).fileBytes()).isGreaterThan(300_000);
        }
        operator.sees("tbody", "shop");
        operator.looksAt("backups");
    }

    private void download(LongPredicate passes, String message) {
        one.getBean(CuttingProxy.class).passes = passes;
        operator.click("main .primary");
        operator.confirm("nightly");
        operator.sees("#messages", message);
        operator.click("#messages button");
    }

    @Test
    void settingIsCalledAppliedOnlyIfItTakesEffect() {
        operator.signIn("olga", "?page=config");

        assertThat(store("pool.texts.greeting", "Hi", "pool.texts.greeting (commandLineArgs)"))
                .contains("not fully in effect", "commandLineArgs");
        assertThat(store("pool.texts.footer", "first\n second ", "first\n second "))
                .startsWith("Applied.");
        eventually()
                .until(() -> "first\n second "
                        .equals(other.getBean(ConsoleNode.Mailer.class)
                                .texts
                                .get()
                                .footer()));
        assertThat(store("pool.texts.fotter", "a", "Check their spelling")).startsWith("Stored.");
        assertThat(store("pool.sockets.count", "5", "only after a restart"))
                .contains("not fully in effect", "no LiveProperties");
        assertThat(store("pool.sender", "sales", "only after a restart"))
                .contains("not fully in effect", "pool.sender");
        operator.sees("main", "This node needs a restart for: pool.sender");
        operator.looksAt("stored");
    }

    /** Adds a setting, and returns the message that follows. */
    private String store(String key, String value, String review) {
        operator.open("?page=config");
        operator.paste(".add [name=key]", key);
        operator.paste(".add [name=text]", value);
        operator.click(".add button");
        operator.click(".draft .primary");
        operator.sees("dialog", review);
        operator.confirm("test");
        operator.find("#messages .notice");
        return operator.text("#messages");
    }

    @Test
    void editedSettingKeepsItsLineEnds() {
        SyncConfig config = other.getBean(SyncConfig.class);
        config.write(ConfigChange.of("windows", 0).set("pool.texts.footer", "a\r\nb"));
        operator.signIn("olga", "?page=config&profile=windows");

        operator.click("[aria-label='Edit pool.texts.footer']");
        operator.paste("tbody textarea", "a\nc");
        operator.click(".draft .primary");
        operator.confirm("test");

        operator.sees("#messages", "is not active on this node");
        assertThat(config.read("windows").values()).containsValue("a\r\nc");
    }

    @Test
    void valueOfAnotherCodecIsEditedAsItIsStored() {
        try (var node = ConsoleNode.start("web-3", redis.port(), "test.codec=text", "sync.prefix=text:")) {
            Topic<String> topic = Topic.of("ids", String.class);
            SyncService service = node.getBean(SyncService.class);
            service.send(topic, "[1, 2]");
            Operator editor = operatorOf(node);
            editor.signIn("olga", link("topics", "ids"));
            editor.click("[data-action=edit]");
            assertThat(editor.find("dialog textarea").getDomProperty("value")).isEqualTo("[1, 2]");

            save("[1, 2) is half-open");

            editor.sees("#messages", "Applied.");
            assertThat(service.fetchLatest(topic).orElseThrow().value()).isEqualTo("[1, 2) is half-open");
            browser.visit("about:blank"); // The page must not poll a stopped node.
        }
    }

    @Test
    void stateIsSetExactlyAsTypedAndReturnsAfterItsDeletion() {
        Topic<Limit> topic = Topic.of("limit", Limit.class).withInitial(() -> new Limit(10));
        try (DistributedSync<Limit> view = one.getBean(SyncService.class).sync(topic)) {
            operator.signIn("olga", "?kind=topics");
            operator.click("a[title=limit]");
            operator.click("[data-action=set]");
            assertThat(operator.find("dialog textarea").getDomProperty("value")).contains("\"requests\": 10");
            assertThat(List.of(operator.text("header"), operator.text("title"), operator.text("dialog")))
                    .allMatch(text -> text.contains("shop (prod, eu)"));

            save("{\"requests\": null}");
            operator.sees("dialog", "would not keep [requests]");
            operator.looksAt("set");
            save("{\"requests\": 7}");
            eventually().until(() -> view.get().requests() == 7);

            operator.sees("#messages", "Applied.");
            operator.applies("delete");
            eventually().until(() -> view.get().requests() == 10);
            operator.find("[data-action=revert]");
            operator.looksAt("log");
            operator.click("#messages button");
            operator.applies("revert");
            eventually().until(() -> view.get().requests() == 7);
        }
    }

    @Test
    void deletedStateReturnsFromAnOlderPageBesideTraffic() {
        Topic<Limit> topic = Topic.of("busy", Limit.class).withInitial(() -> new Limit(0));
        other.getBean(SyncService.class).send(topic, new Limit(4711));
        deleteAndUpdate(topic);

        operator.click("[data-page=older]");
        operator.sees("main", "{\"requests\":4711}");
        operator.looksAt("older-changes");
        overwritesOnlyByForce(topic, "tr:last-child [data-action=revert]", "force-revert");

        operator.signIn("victor", link("topics", "busy"));
        operator.click("[data-page=older]");
        operator.find("[data-page=latest]");
        seesNeitherValuesNorActions();
    }

    @Test
    void deletedStateIsShownInABackupAndReturnsBesideTraffic() throws IOException {
        Topic<Limit> topic = Topic.of("saved", Limit.class).withInitial(() -> new Limit(0));
        other.getBean(SyncService.class).send(topic, new Limit(4711));
        other.getBean(SyncBackups.class).backUp(backups.resolve("monday.backup"));
        deleteAndUpdate(topic);

        operator.open(link("imports", "monday.backup/saved") + "&filter=a");
        operator.sees("main", "An import writes the whole topic.");
        assertThat(browser.all("[data-action]")).isEmpty();
        operator.open(link("imports", "monday.backup"));
        operator.looksAt("import-file");
        operator.click("a[title=saved]");
        operator.sees("tbody", "{\"requests\":4711}");
        operator.sees("tbody", "{\"requests\":25}");
        operator.looksAt("import-topic");
        overwritesOnlyByForce(topic, "[data-action=overwrite]", "force-overwrite");

        operator.signIn("victor", link("imports", "monday.backup/saved"));
        operator.sees("tbody", "Differs");
        seesNeitherValuesNorActions();
    }

    private void deleteAndUpdate(Topic<Limit> topic) {
        operator.signIn("olga", link("topics", topic.name()));
        operator.applies("delete");
        for (int i = 0; i < 25; i++) {
            update(topic);
        }
        operator.open(link("topics", topic.name()));
    }

    private int update(Topic<Limit> topic) {
        return other.getBean(SyncService.class)
                .optimisticUpdate(topic, limit -> new Limit(limit.requests() + 1))
                .value()
                .requests();
    }

    private void overwritesOnlyByForce(Topic<Limit> topic, String button, String forced) {
        operator.click(button);
        operator.sees("dialog", "{\"requests\":4711}");
        update(topic);
        operator.confirm("deleted by mistake");
        operator.sees("dialog", "Not applied.");

        operator.click("dialog [type=checkbox]");
        operator.looksAt(forced);
        assertThat(update(topic)).isEqualTo(27);
        operator.confirm("");

        operator.sees("#messages", "Applied.");
        assertThat(update(topic)).isEqualTo(4712);
        operator.open("?kind=audit");
        assertThat(operator.text("tbody tr")).contains(forced, topic.name(), "olga", "deleted by mistake");
    }

    private void seesNeitherValuesNorActions() {
        assertThat(operator.text("main"))
                .contains("Values are hidden. Your account needs one of the roles")
                .doesNotContain("requests", "show-values");
        assertThat(browser.all("[data-action]")).isEmpty();
    }

    private void save(String value) {
        operator.paste("dialog textarea", value);
        operator.confirm("test");
    }

    @Test
    void refusedEditKeepsItsTextAndReplacesANewerValueOnlyOnRequest() {
        Topic<Limit> topic = Topic.of("contended", Limit.class);
        SyncService service = one.getBean(SyncService.class);
        service.send(topic, new Limit(1));
        operator.signIn("olga", link("topics", "contended"));
        operator.click("[data-action=edit]");

        save("{\n\n  \"requests\": \"many\"\n}");
        operator.sees(
                "dialog",
                "The value has a wrong type or format in property 'requests', on line 3; 'requests' has the type ");

        service.send(topic, new Limit(4711));
        save("{\"requests\": 2}");
        operator.sees("dialog .outcome", "Newer value{\"requests\":4711}");
        operator.looksAt("newer-value");
        assertThat(browser.all("dialog :invalid[type=checkbox]")).hasSize(1);
        operator.click("dialog [type=checkbox]");
        operator.confirm("");

        operator.sees("#messages", "Applied.");
        assertThat(service.fetchLatest(topic).orElseThrow().value()).isEqualTo(new Limit(2));
    }

    @Test
    void pausedJobShowsItsManualRunAndTheWaitingRequest() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        SyncJobs jobs = other.getBean(SyncJobs.class);
        jobs.schedule("stocktaking", JobSchedule.of("never", time -> null), run -> {
            started.complete(null);
            released.join();
        });
        try {
            jobs.pause("stocktaking");
            jobs.trigger("stocktaking");
            assertThat(started).succeedsWithin(BOUND);
            jobs.trigger("stocktaking");

            operator.signIn("olga", link("jobs", "stocktaking@default"));
            assertThat(operator.text("main")).contains("Next duePaused", "A requested run is waiting.");
            assertThat(operator.text("tbody")).contains("Running", "On request");
            operator.looksAt("requested");
            operator.click("[data-action=run]");
            operator.sees("dialog", "joins it");
        } finally {
            released.complete(null);
        }
    }

    @Test
    void newEntryReplacesNoExistingOne() {
        SyncMap<Limit> limits = other.getBean(SyncService.class).map(Topic.of("tenants", Limit.class));
        limits.put("a", new Limit(1));
        operator.signIn("olga", link("topics", "tenants"));

        operator.click("[data-action=create]");
        operator.paste("dialog [name=target]", "a");
        save("{\"requests\": 2}");
        operator.sees("dialog", "the entry 'a' already exists");
        operator.paste("dialog [name=target]", "b");
        operator.confirm("");

        operator.sees("#messages", "Applied.");
        assertThat(Stream.of("a", "b")
                        .map(key -> limits.get(key).orElseThrow().value().requests()))
                .containsExactly(1, 2);
    }

    @Test
    @DisplayName("O45: work that fails or hangs on another node is a problem, whose message only an operator sees")
    void failedAndHangingWorkOfAnotherNode() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        RuntimeException failure = new IllegalStateException("cannot send", new IOException("no mailbox ada"));
        EventStore<Deposited> deposits = other.getBeanProvider(
                        new ParameterizedTypeReference<EventStore<Deposited>>() {})
                .getObject();
        SyncElections elections = other.getBean(SyncElections.class);
        EventHandlerOptions options = EventHandlerOptions.fromBeginning();
        deposits.blockingHandler("receipts", options, (event, token) -> {
                    throw failure;
                })
                .start(elections);
        deposits.blockingHandler(
                        "archive", options.withStallTime(Duration.ofSeconds(1)), (event, token) -> released.join())
                .start(elections);
        SyncJobs jobs = other.getBean(SyncJobs.class);
        jobs.schedule("newsletter", JobSchedule.manual(), run -> {
            throw failure;
        });
        jobs.schedule(
                "export",
                JobSchedule.manual(),
                JobOptions.defaults().withTimeLimit(Duration.ofSeconds(3)),
                run -> released.join());
        try {
            deposits.append("account-7", Expected.any(), List.of(new Deposited(1)));
            jobs.trigger("newsletter");
            jobs.trigger("export");

            operator.signIn("olga", "?kind=projections");
            operator.sees("tbody", "caused by java.io.IOException: no mailbox ada");
            operator.sees("tbody", "Stalled");
            operator.open("?kind=jobs");
            operator.sees("tbody", "caused by java.io.IOException: no mailbox ada");
            operator.sees("tbody", "The job hangs on shop@web-2");
            operator.open("");
            operator.looksAt("causes");

            operator.signIn("victor", "");
            assertThat(operator.text("main"))
                    .contains("receipts", "newsletter", "IllegalStateException", "without progress", "The job hangs")
                    .doesNotContain("mailbox", "cannot send");
        } finally {
            released.complete(null);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void lossIsShownUntilTheOperatorAcknowledgesIt() {
        operator.signIn("olga", "?page=backup");
        one.getBean(SyncService.class).send(Topic.of("lost", String.class), "a");
        redis.call("FLUSHALL");
        one.getBean(SyncService.class).send(Topic.of("lost", String.class), "b");

        operator.sees(".alerts", "The store has lost data.");
        download(offset -> true, "The backup failed.");
        operator.open("");
        operator.sees(".finding", "The store has lost data");
        assertThat(operator.text(".finding")).doesNotContainPattern("\\dT\\d");
        operator.looksAt("loss");
        operator.click(".finding a");
        operator.applies("acknowledge-loss");

        operator.open("?kind=losses");
        operator.sees("main", "There are none at the moment.");
    }
}
