package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.SyncAdmin;
import io.distsync.backend.TopicOptions;
import io.distsync.cache.SyncCaches;
import io.distsync.election.SyncElections;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.lease.FencingToken;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;

/** Follows the runbook for lost data with its own commands, on two secured nodes that use every recipe. */
@ServerTest
@FullBuildTest
class RecoveryDrillTest {

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final String RUNBOOK = "runbook-recovery.md";
    private static final String EXAMPLE_FILE = "distsync-20260301T020000Z.backup";
    private static final Topic<String> STATE = Topic.of("app_state", String.class)
            .withInitial(() -> "initial")
            .withRetention(TopicOptions.Retention.everything()); // The traffic must not outrun a slow operator.

    private final String backUp =
            Terminal.commands("backup.md", "Backing up the store").get(0);
    private final List<Node> nodes = new ArrayList<>();
    private final List<Long> handled = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private record Node(ConfigurableApplicationContext context, SyncService service, Shop shop, Terminal terminal) {

        SyncJobs jobs() {
            return context.getBean(SyncJobs.class);
        }

        double lossMeter() {
            return context.getBean(MeterRegistry.class)
                    .get("sync.backend.data.lost")
                    .gauge()
                    .value();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "JDBC"})
    void anOperatorRecoversAStateAndThenTheStore(Store.Mode mode) throws Throwable {
        Machine.assume(Terminal.isAvailable(), "Bash, curl 7.84 or jq is missing");
        try (Store store = new Store(mode, directory)) {
            try {
                startNodes(
                        store,
                        "--sync.restore.directory=" + directory,
                        "--management.endpoint.syncadmin.show-values=when-authorized");
                List<FencingToken> tokens = useEveryRecipe();
                download();
                recoverBesideTraffic(this::revertFromTheLog);
                recoverBesideTraffic(this::importFromTheBackup);
                loseTheStore(store);
                recoverTheStore(store, tokens);
            } finally {
                stopNodes();
            }
        }
    }

    private List<FencingToken> useEveryRecipe() {
        Node a = nodes.get(0);
        a.service().send(STATE, "precious");
        a.shop().write();
        List<FencingToken> tokens = a.shop().hold();
        nodes.forEach(this::runBackgroundWork);
        eventually()
                .atMost(RECOVERY_TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> a.jobs().history("report").size() == 1);
        a.jobs().pause("report");
        return tokens;
    }

    private void runBackgroundWork(Node node) {
        SyncElections elections = node.context().getBean(SyncElections.class);
        EventStore<Shop.Sold> events = node.shop().events;
        node.jobs().schedule("report", JobSchedule.fixedDelay(Duration.ofDays(1)), run -> {});
        node.context().getBean(SyncShards.class).join("tenants", 4);
        node.context().getBean(SyncCaches.class).cache("products", String.class).get("tea", key -> "green");
        Projection projection = events.projection("counts", counts(node)).start(elections);
        EventHandler handler = events.blockingHandler(
                        "mail",
                        EventHandlerOptions.fromBeginning(),
                        (event, token) -> handled.add(event.data().amount()))
                .start(elections);
        assertThat(projection.whenProcessed(events.position())).succeedsWithin(RECOVERY_TIMEOUT);
        assertThat(handler.whenProcessed(events.position())).succeedsWithin(RECOVERY_TIMEOUT);
    }

    private static MapReadModel<Shop.Sold, Long> counts(Node node) {
        return MapReadModel.of(
                node.service(),
                "counts",
                Long.class,
                event -> Set.of("all"),
                (key, count, event) -> count == null ? 1 : count + 1);
    }

    private void download() throws Exception {
        Terminal terminal = nodes.get(0).terminal();
        assertThat(terminal.run(backUp).exit()).isZero();
        try (Stream<Path> files = Files.list(terminal.directory())) {
            Files.move(
                    files.filter(file -> file.toString().endsWith(".backup"))
                            .findAny()
                            .orElseThrow(),
                    directory.resolve(EXAMPLE_FILE));
        }
    }

    /** The other node updates the state without a pause, from its deletion until after its recovery. */
    private void recoverBesideTraffic(ThrowingConsumer<Terminal> recovery) throws Throwable {
        Node a = nodes.get(0);
        SyncService other = nodes.get(1).service();
        String version = a.service().fetchLatest(STATE).orElseThrow().version().toString();
        a.context()
                .getBean(SyncAdmin.class)
                .perform(new Action("topics", "app_state", "delete", "", version, Map.of()), "olga", "");
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger updates = new AtomicInteger();
        FutureTask<Void> traffic = new FutureTask<>(() -> {
            while (!isOver.get()) {
                int number = updates.incrementAndGet();
                other.optimisticUpdate(STATE, text -> text.split(" ", 2)[0] + " " + number);
            }
            return null;
        });
        new Thread(traffic, "traffic").start();
        try (DistributedSync<String> view = a.service().sync(STATE)) {
            eventually().until(() -> updates.get() > 25 && view.get().startsWith("initial "));

            recovery.accept(a.terminal());

            eventually().until(() -> view.get().startsWith("precious "));
        } finally {
            isOver.set(true);
        }
        assertThat(traffic).succeedsWithin(RECOVERY_TIMEOUT);
        assertThat(a.terminal().get("syncadmin/losses").path("resources")).isEmpty();
    }

    private void revertFromTheLog(Terminal terminal) throws Exception {
        List<String> steps = Terminal.commands(RUNBOOK, "From the log");
        JsonNode page = terminal.run(steps.get(0).replace("CURSOR", "")).json().path("details");
        while (page.has("olderChanges")) {
            String cursor = page.path("olderChanges").asString();
            page = terminal.run(steps.get(0).replace("CURSOR", cursor)).json().path("details");
        }
        JsonNode oldest = page.path("changes").path(page.path("changes").size() - 1);
        assertThat(oldest.path("value").asString()).contains("precious");

        assertApplied(
                terminal, steps.get(1).replace("VERSION", oldest.path("version").asString()));
    }

    private void importFromTheBackup(Terminal terminal) throws Exception {
        List<String> steps = Terminal.commands(RUNBOOK, "From a backup");
        JsonNode saved = terminal.run(steps.get(0)).json();
        assertThat(saved.at("/details/items/0/value").asString()).contains("precious");
        assertThat(saved.at("/details/items/0/storedValue").asString()).contains("initial");

        act(terminal, steps.get(1).replace("add-missing", "force-overwrite"), saved);
    }

    private void loseTheStore(Store store) throws Exception {
        store.loseEverything();

        assertLossIsShown();
        eventually()
                .atMost(RECOVERY_TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(
                                nodes.get(0).terminal().get("syncadmin/topics").toString())
                        .as("the bookkeeping of the idle nodes")
                        .contains("sync.jobs:", "shards:tenants", "projection:", "readmodel:counts"));
    }

    private void assertLossIsShown() throws Exception {
        for (Node node : nodes) {
            eventually()
                    .atMost(RECOVERY_TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> node.lossMeter() == 1);
            Terminal terminal = node.terminal();
            assertThat(terminal.run(backUp))
                    .returns(409, Terminal.Reply::status)
                    .doesNotReturn(0, Terminal.Reply::exit);
            assertThat(terminal.get("health/sync").at("/details/loss/status").asString())
                    .isEqualTo("DEGRADED");
            assertThat(terminal.get("health/liveness").path("status").asString())
                    .isEqualTo("UP");
            assertThat(terminal.get("health/readiness").path("status").asString())
                    .isEqualTo("UP");
        }
    }

    private void recoverTheStore(Store store, List<FencingToken> oldTokens) throws Exception {
        List<String> steps = Terminal.commands(RUNBOOK, "The store has lost data");
        stopNodes();
        handled.clear();
        startNodes(
                store,
                Stream.of(steps.get(0).split(" "))
                        .filter(word -> word.startsWith("--"))
                        .map(word -> word.replace("/backups/", directory + "/"))
                        .toArray(String[]::new));
        assertLossIsShown();
        Node b = nodes.get(1);

        act(b.terminal(), steps.get(2), b.terminal().run(steps.get(1)).json().at("/resources/0"));

        assertThat(nodes.get(0).terminal().run(backUp).exit()).isZero();
        assertThat(nodes).allMatch(node -> node.lossMeter() == 0);
        assertThat(b.service().fetchLatest(STATE).orElseThrow().value()).isEqualTo("precious");
        assertThat(b.context().getEnvironment().getProperty("shop.banner")).isEqualTo("open");
        b.shop().assertContinues();
        nodes.forEach(this::runBackgroundWork);
        assertThat(handled).as("only the event after the restore").containsExactly(1_000L);
        assertThat(counts(b).get("all")).contains(27L);
        assertThat(b.jobs().history("report")).hasSize(1);
        assertThat(b.jobs().fetchStatus()).extracting(JobStatus::state).containsExactly(JobStatus.State.PAUSED);
        assertThat(Collections.min(b.shop().hold())).isGreaterThan(Collections.max(oldTokens));
    }

    private static void act(Terminal terminal, String command, JsonNode resource) throws Exception {
        assertApplied(
                terminal,
                command.replace("EXPECTED", resource.at("/actions/0/expected").asString()));
    }

    private static void assertApplied(Terminal terminal, String command) throws Exception {
        assertThat(terminal.run(command).json().path("outcome").asString()).isEqualTo("applied");
    }

    private void startNodes(Store store, String... arguments) throws Exception {
        for (String name : List.of("a", "b")) {
            ConfigurableApplicationContext context = SecuredShop.start(store.arguments(name), arguments);
            SyncService service = context.getBean(SyncService.class);
            nodes.add(new Node(context, service, new Shop(service), new Terminal(context, directory)));
        }
    }

    private void stopNodes() {
        for (Node node : nodes) {
            node.shop().close();
            node.context().close();
        }
        nodes.clear();
    }
}
