package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

/** Checks the Grafana dashboard and the alerts against the runbook and the exposed metrics. */
class DashboardTest {

    /** Observation timers need no panel: they duplicate other meters and exist only with a tracer. */
    private static final Pattern OBSERVATION_TIMER =
            Pattern.compile("sync_(update|commit|listener|job)(_active)?_seconds(_max)?");

    /** The labels that Prometheus adds to every scraped sample. */
    private static final Set<String> TARGET_LABELS = Set.of("instance");

    private static final Pattern SAMPLE = Pattern.compile("^([a-zA-Z_]\\w*)(?:\\{(.*)})? \\S+$", Pattern.MULTILINE);
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern FAMILY = Pattern.compile("^# TYPE ((?:sync|cache)_\\w+) ", Pattern.MULTILINE);
    private static final Pattern LABEL_PLACEHOLDER = Pattern.compile("\\{\\{\\s*(?:\\$labels\\.)?(\\w+)\\s*}}");

    @Test
    void panelsDoNotOverlap() {
        boolean[][] taken = new boolean[500][24];
        for (JsonNode panel : dashboard().at("/panels").values()) {
            JsonNode position = panel.at("/gridPos");
            for (int y = 0; y < position.at("/h").asInt(); y++) {
                for (int x = 0; x < position.at("/w").asInt(); x++) {
                    boolean[] line = taken[position.at("/y").asInt() + y];
                    assertThat(line[position.at("/x").asInt() + x])
                            .as(panel.at("/title").asString())
                            .isFalse();
                    line[position.at("/x").asInt() + x] = true;
                }
            }
        }
    }

    @Test
    void everyAlertLinksToItsRunbookSection() {
        assertThat(alertsBySection().keySet())
                .isNotEmpty()
                .isSubsetOf(Symptom.all().stream().map(Symptom::section).toList());
    }

    /** Generates the table with {@link Repository#WRITE}. */
    @Test
    void runbookListsEverySymptomWithItsAlerts() {
        Map<String, String> alerts = alertsBySection();
        String table = Symptom.all().stream()
                .map(symptom -> "| " + symptom.link() + " | " + alerts.getOrDefault(symptom.section(), "") + " |\n")
                .collect(Collectors.joining("", "\n| Symptom | Alert |\n|---|---|\n", "\n"));
        Repository.compare("docs/operations/runbook.md", "symptoms", table);
    }

    private static Map<String, String> alertsBySection() {
        return rules().stream()
                .collect(Collectors.toMap(
                        rule -> rule.at("/annotations/runbook").asString(),
                        rule -> "`" + rule.at("/alert").asString() + "`",
                        (first, second) -> first + ", " + second));
    }

    /** Compares the queries with the metrics of nodes in Kafka, Raft and PostgreSQL mode, which together expose every meter. */
    @Nested
    @ServerTest
    @FullBuildTest
    class Queries {

        private static Set<String> families;

        /** The values of each label of each metric. */
        private static Map<String, Map<String, Set<String>>> exposed;

        @BeforeAll
        static void scrape(@TempDir Path directory) {
            String raftMetrics = scrapeNode("--sync.mode=raft", "--sync.raft.directory=" + directory);
            PostgresServer postgres = PostgresServer.shared();
            String jdbcMetrics = scrapeNode(
                    "--sync.mode=jdbc", "--spring.datasource.url=" + postgres.url(postgres.createDatabase()));
            try (RedisServer redis = RedisServer.start(Durability.NONE);
                    KafkaBroker kafka = EmbeddedKafka.launch();
                    ConfigurableApplicationContext context = start(redis, kafka)) {
                Api api = api(context);
                api.post("/api/state/increment");
                api.post("/api/guarded/write");
                context.getBean(SyncSemaphores.class)
                        .semaphore("exports", 2)
                        .tryAcquire(BOUND)
                        .orElseThrow()
                        .close();
                eventually()
                        .until(() -> api.get("/actuator/prometheus").text().contains("\nsync_leader_changes_total{"));
                String text = api.get("/actuator/prometheus").text() + raftMetrics + jdbcMetrics;
                families = FAMILY.matcher(text)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.toCollection(TreeSet::new));
                exposed = new HashMap<>();
                SAMPLE.matcher(text).results().forEach(sample -> {
                    Map<String, Set<String>> labels = exposed.computeIfAbsent(sample.group(1), name -> new HashMap<>());
                    if (sample.group(2) != null) {
                        LABEL.matcher(sample.group(2))
                                .results()
                                .forEach(label -> labels.computeIfAbsent(label.group(1), name -> new HashSet<>())
                                        .add(label.group(2)));
                    }
                });
            }
        }

        @Test
        void dashboardUsesOnlyExposedMetrics() {
            JsonNode dashboard = dashboard();
            List<String> unknown = new ArrayList<>();
            dashboard.at("/templating/list").values().stream()
                    .filter(variable -> variable.at("/type").asString().equals("query"))
                    .forEach(variable -> check(variable.at("/definition").asString(), unknown));
            for (JsonNode target : targets(dashboard)) {
                Promql query = check(target.at("/expr").asString(), unknown);
                assertThat(query.selectors())
                        .as("variables of the dashboard in " + target)
                        .allSatisfy(it -> assertThat(it.values()).containsKeys("application", "instance"));
                checkText(target.at("/legendFormat").asString(), query, unknown);
            }
            assertThat(unknown).isEmpty();
            assertThat(targets(dashboard)).hasSizeGreaterThan(40);
        }

        @Test
        void everyFamilyHasAPanel() {
            Set<String> queried = targets(dashboard()).stream()
                    .flatMap(target -> Promql.of(target.at("/expr").asString()).selectors().stream())
                    .map(Promql.Selector::metric)
                    .collect(Collectors.toSet());
            assertThat(families.stream()
                            .filter(family -> !OBSERVATION_TIMER.matcher(family).matches()))
                    .hasSizeGreaterThan(28)
                    .allMatch(family -> queried.contains(family) || queried.contains(family + "_count"));
        }

        @Test
        void alertsUseOnlyExposedMetrics() {
            List<String> unknown = new ArrayList<>();
            for (JsonNode rule : rules()) {
                Promql query = check(rule.at("/expr").asString(), unknown);
                checkText(rule.at("/annotations/summary").asString(), query, unknown);
            }
            assertThat(unknown).isEmpty();
        }

        @Test
        void unknownMetricsAndLabelsAreDetected() {
            List<String> unknown = new ArrayList<>();
            check(
                    "sum by (region) (rate(sync_updates_total{outcome=\"lost\", kind=\"a\"}[5m])) / sync_nothing",
                    unknown);
            assertThat(unknown)
                    .containsExactlyInAnyOrder(
                            "sync_updates_total{kind}", "sync_updates_total{outcome=lost}", "sync_nothing", "{region}");
        }

        private static Promql check(String expression, List<String> unknown) {
            Promql query = Promql.of(expression);
            assertThat(query.selectors()).as(expression).isNotEmpty();
            Set<String> labels = new HashSet<>(TARGET_LABELS);
            for (Promql.Selector selector : query.selectors()) {
                Map<String, Set<String>> known = exposed.get(selector.metric());
                if (known == null) {
                    unknown.add(selector.metric());
                    continue;
                }
                labels.addAll(known.keySet());
                selector.values().forEach((label, value) -> {
                    if (!TARGET_LABELS.contains(label) && !known.containsKey(label)) {
                        unknown.add(selector.metric() + "{" + label + "}");
                    } else if (value != null
                            && !known.getOrDefault(label, Set.of()).contains(value)) {
                        unknown.add(selector.metric() + "{" + label + "=" + value + "}");
                    }
                });
            }
            query.grouping().stream()
                    .filter(label -> !labels.contains(label))
                    .forEach(label -> unknown.add("{" + label + "}"));
            return query;
        }
    }

    /** Reports a text that refers to a label which the query result lacks. */
    private static void checkText(String text, Promql query, List<String> unknown) {
        LABEL_PLACEHOLDER
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(label -> !query.grouping().contains(label))
                .forEach(label -> unknown.add(text));
    }

    private static JsonNode dashboard() {
        return Api.JSON.readTree(Repository.read("docs/grafana/distsync.json"));
    }

    private static List<JsonNode> targets(JsonNode dashboard) {
        return dashboard.at("/panels").values().stream()
                .flatMap(panel -> panel.path("targets").values().stream())
                .toList();
    }

    private static List<JsonNode> rules() {
        Object file = new Yaml().load(Repository.read("docs/grafana/alerts.yml"));
        return Api.JSON.valueToTree(file).at("/groups").values().stream()
                .flatMap(group -> group.at("/rules").values().stream())
                .toList();
    }

    private static String scrapeNode(String mode, String store) {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                SampleApplication.class, "--server.port=0", "--spring.main.banner-mode=off", mode, store)) {
            return api(context).get("/actuator/prometheus").text();
        }
    }

    private static Api api(ConfigurableApplicationContext context) {
        return new Api(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
    }

    private static ConfigurableApplicationContext start(RedisServer redis, KafkaBroker kafka) {
        SpringApplication application = new SpringApplication(SampleApplication.class, LeaderJob.class);
        return application.run(
                "--server.port=0",
                "--spring.main.banner-mode=off",
                "--sync.mode=kafka",
                "--sync.shards.groups.tenants.count=4",
                "--spring.data.redis.host=127.0.0.1",
                "--spring.data.redis.port=" + redis.port(),
                "--spring.kafka.bootstrap-servers=" + kafka.bootstrapServers());
    }

    /** Registers the meters of {@link LeaderOnly}, which the sample itself does not use. */
    static class LeaderJob {

        @LeaderOnly("importer")
        public void run() {}

        /** Registers the meters of a job. */
        @SyncJob(name = "dashboard", fixedRateString = "1d")
        public void job() {}
    }
}
