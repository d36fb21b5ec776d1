package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.boot.internal.config.endpoint.ChangeHints;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.boot.internal.config.endpoint.DocumentDescriber;
import io.distsync.boot.internal.config.endpoint.SyncConfigEndpoint;
import io.distsync.boot.internal.config.endpoint.SyncConfigEndpointProperties;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Gives each textual attribute of each annotation a placeholder, and changes it. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class AnnotationAttributesTest extends ConfigApplications {

    /** These annotations do not resolve placeholders. */
    private static final Set<String> LITERAL = Set.of("SyncTopic", "ConditionalOnFlag");

    private static final String SECRET = "hunter2";

    private static final List<Row> ROWS = List.of(
            Row.of("SyncLocked.value", "other", ""),
            Row.of("SyncLocked.name", "order:#{#id}", "", "#{#hunter2}", "${missing}"),
            Row.of("SyncLocked.waitFor", "2s", SECRET, "-1s"),
            Row.of("SyncLocked.lease", "20s", SECRET, "1ms"),
            Row.of("SyncLocked.atLeastFor", "2s", SECRET, "400d"),
            Row.of("LeaderOnly.value", "other", ""),
            Row.of("LeaderOnly.name", "other", "", "${missing}"),
            Row.of("EachShard.value", "two", SECRET),
            Row.of("SyncListener.topic", "other", "hunter2 !", "numbers", ""),
            Row.of("SyncListener.prefix", "other", "x".repeat(5_000)),
            Row.of("SyncListener.id", "other", "taken"),
            Row.of("SyncListener.errorHandler", "handler", SECRET, "environment"),
            Row.of("SyncListener.autoStartup", "#{1 > 2}", SECRET, "#{1 >}", "#{1 + 1}", "#{hunter2}"),
            Row.of("SyncJob.name", "other", "", "rate"),
            Row.of("SyncJob.scheduler", "scheduler", SECRET),
            Row.live("SyncJob.cron", "@monthly", "0 0 24 * * *", SECRET, ""),
            Row.live("SyncJob.zone", "PST", SECRET),
            Row.live("SyncJob.fixedRateString", "2h", SECRET, "0"),
            Row.live("SyncJob.fixedDelayString", "-", SECRET),
            Row.live("SyncJob.initialDelayString", "2h", SECRET),
            Row.live("SyncJob.maxCatchUpAge", "2h", SECRET),
            Row.live("SyncJob.retryDelay", "2s", SECRET),
            Row.live("SyncJob.timeLimit", "2h", SECRET),
            Row.live("SyncJob.lease", "20s", SECRET, "1ms"),
            Row.of("Scheduled.cron", "-", "0 0 24 * * *", SECRET, ""),
            Row.of("Scheduled.zone", "PST", SECRET),
            Row.of("Scheduled.fixedRateString", "PT2H", SECRET, "0", "-1s"),
            Row.of("Scheduled.fixedDelayString", "#{60 * 1000}", SECRET, "0"),
            Row.of("Scheduled.initialDelayString", "", SECRET),
            Row.of("Scheduled.scheduler", "scheduler", SECRET, "handler"));

    private final SyncBackend store = LocalSyncBackend.create();

    record Row(String attribute, boolean isLive, String valid, List<String> invalid) {

        static Row of(String attribute, String valid, String... invalid) {
            return new Row(attribute, false, valid, List.of(invalid));
        }

        static Row live(String attribute, String valid, String... invalid) {
            return new Row(attribute, true, valid, List.of(invalid));
        }

        String key() {
            return "app." + attribute;
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration({
        SyncLockAutoConfiguration.class,
        SyncElectionAutoConfiguration.class,
        SyncShardsAutoConfiguration.class,
        SyncJobsAutoConfiguration.class,
        SyncListenerAutoConfiguration.class
    })
    static class Annotated {

        @Bean
        static SyncListenerErrorHandler handler() {
            return (listener, error) -> ErrorHandling.LOG_AND_CONTINUE;
        }

        @Bean
        static ThreadPoolTaskScheduler scheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @SyncLocked("${app.SyncLocked.value:a}")
        @LeaderOnly("${app.LeaderOnly.value:a}")
        @EachShard("${app.EachShard.value:one}")
        void aliases() {}

        @SyncLocked(
                name = "${app.SyncLocked.name:a}",
                waitFor = "${app.SyncLocked.waitFor:1s}",
                lease = "${app.SyncLocked.lease:10s}",
                atLeastFor = "${app.SyncLocked.atLeastFor:1s}")
        @LeaderOnly(name = "${app.LeaderOnly.name:a}")
        void locked(String id) {}

        @SyncListener(
                topic = "${app.SyncListener.topic:texts}",
                prefix = "${app.SyncListener.prefix:}",
                id = "${app.SyncListener.id:}",
                errorHandler = "${app.SyncListener.errorHandler:}",
                autoStartup = "${app.SyncListener.autoStartup:true}")
        void onText(String key, String text) {}

        @SyncListener(topic = "numbers", id = "taken")
        void onNumber(Integer number) {}

        @Scheduled(cron = "${app.Scheduled.cron:@yearly}")
        @Scheduled(cron = "@yearly", zone = "${app.Scheduled.zone:UTC}", scheduler = "${app.Scheduled.scheduler:}")
        @Scheduled(
                fixedRateString = "${app.Scheduled.fixedRateString:1h}",
                initialDelayString = "${app.Scheduled.initialDelayString:1h}")
        @Scheduled(
                fixedDelayString = "${app.Scheduled.fixedDelayString:1h}",
                initialDelayString = "${random.int(100000)}")
        void scheduled() {}

        @SyncJob(
                name = "${app.SyncJob.name:cron}",
                cron = "${app.SyncJob.cron:@yearly}",
                zone = "${app.SyncJob.zone:UTC}",
                scheduler = "${app.SyncJob.scheduler:}",
                maxCatchUpAge = "${app.SyncJob.maxCatchUpAge:}",
                retryDelay = "${app.SyncJob.retryDelay:}",
                timeLimit = "${app.SyncJob.timeLimit:}",
                lease = "${app.SyncJob.lease:}")
        @SyncJob(
                name = "rate",
                fixedRateString = "${app.SyncJob.fixedRateString:1h}",
                initialDelayString = "${app.SyncJob.initialDelayString:1h}")
        @SyncJob(name = "delay", fixedDelayString = "${app.SyncJob.fixedDelayString:1h}")
        void job() {}
    }

    private App node(Class<?> source) {
        return start(application(source)
                .initializers(context -> context.getBeanFactory().registerSingleton("store", store))
                .properties(
                        "spring.config.import=sync:",
                        "sync.config.prefixes=app",
                        "sync.shards.groups.one.count=1",
                        "sync.shards.groups.two.count=1"));
    }

    @Override
    @AfterEach
    void stopApplications() {
        super.stopApplications();
        store.close();
    }

    private static List<String> keysThatNeedARestart(App app) {
        return app.bean(LiveEnvironment.class).restartRequired().stream()
                .map(text -> text.substring(0, text.indexOf(':')))
                .toList();
    }

    private static void assertRefused(App app, String key, String value) {
        assertThatThrownBy(() -> app.set(key + "=" + value), "%s=%s", key, value)
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(key + ": ")
                .hasMessageNotContainingAny(SECRET, "******");
    }

    @Test
    void everyTextualAttributeHasARow() throws Exception {
        List<Class<?>> annotations = new ArrayList<>(List.of(Scheduled.class));
        for (String module : List.of("sync-core", "sync-recipes", "sync-spring-boot-starter", "sync-jdbc")) {
            annotations.addAll(annotationsWithTexts(Path.of("..", module, "src/main/java")));
        }

        assertThat(annotations.stream()
                        .filter(type -> !LITERAL.contains(type.getSimpleName()))
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(attribute ->
                                Set.of(String.class, String[].class).contains(attribute.getReturnType()))
                        .map(attribute -> attribute.getDeclaringClass().getSimpleName() + "." + attribute.getName()))
                .containsExactlyInAnyOrderElementsOf(
                        ROWS.stream().map(Row::attribute).toList());
    }

    private static List<Class<?>> annotationsWithTexts(Path sources) throws Exception {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
                String source = Files.readString(file);
                if (source.contains("@interface") && source.contains(" String")) {
                    String name = sources.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace(File.separatorChar, '.');
                    Stream.of(Class.forName(name).getNestMembers())
                            .filter(Class::isAnnotation)
                            .forEach(types::add);
                }
            }
        }
        return types;
    }

    @Test
    @DisplayName("G14: a value that an annotation would reject is not written")
    void invalidValuesAreRefused() {
        App app = node(Annotated.class);

        ROWS.forEach(row -> row.invalid().forEach(value -> assertRefused(app, row.key(), value)));

        assertThat(app.bean(SyncConfig.class).read("default").version()).isZero();
    }

    @Test
    @DisplayName("G14: a forced invalid value neither reaches a node nor prevents the next start")
    void forcedValuesAreSkipped(CapturedOutput output) {
        Set<String> annotations = new HashSet<>();
        assertSkipped(
                ROWS.stream()
                        .filter(row -> annotations.add(row.attribute().split("\\.", 2)[0]))
                        .toList(),
                output);
    }

    @Test
    @FullBuildTest
    void forcedValueOfEveryAttributeIsSkipped(CapturedOutput output) {
        assertSkipped(ROWS, output);
    }

    private void assertSkipped(List<Row> rows, CapturedOutput output) {
        App app = node(Annotated.class);
        app.set("app.SyncLocked.waitFor=3s");
        for (Row row : rows) {
            app.write(app.change("default", row.key() + "=" + row.invalid().get(0))
                    .rollBackTo(1)
                    .force());
            assertThat(app.status().problems()).singleElement().asString().contains(row.key());
        }

        assertThat(node(Annotated.class).status().active().document("default").version())
                .isOne();
        assertThat(output).doesNotContain(SECRET);
    }

    @Test
    @DisplayName("G15: a changed attribute that is not live is reported until a restart or a rollback")
    void validValuesNeedARestart(CapturedOutput output) {
        App app = node(Annotated.class);

        app.set(ROWS.stream().map(row -> row.key() + "=" + row.valid()).toArray(String[]::new));

        assertThat(keysThatNeedARestart(app))
                .containsExactlyInAnyOrderElementsOf(
                        ROWS.stream().filter(row -> !row.isLive()).map(Row::key).toList());
        assertThat(app.bean(ConfigSection.class).health().details()).containsKey("restartRequired");
        assertThat(output).contains("take effect only after a restart: app.EachShard.value");

        App restarted = node(Annotated.class);
        assertThat(restarted.status().active()).isEqualTo(app.status().active());
        assertThat(keysThatNeedARestart(restarted)).isEmpty();

        app.write(app.change("default", "app.SyncLocked.waitFor=1s").rollBackTo(0));
        assertThat(keysThatNeedARestart(app)).isEmpty();
    }

    @EnableScheduling
    static class Indirect {

        @Value("${app.greeting:hello}")
        String greeting = "";

        @Bean
        Runnable hidden() {
            return new Runnable() {
                @Override
                @Scheduled(cron = "${app.hidden:-}", zone = "#{environment.getProperty('zone', 'UTC')}")
                public void run() {}
            };
        }

        @Bean
        @Lazy
        Late late() {
            return new Late();
        }

        @Scheduled(fixedRateString = "#{T(java.time.Duration).ofHours(${app.hours:1})}")
        void computed() {}
    }

    static class Late {

        @Scheduled(cron = "${app.late:-}")
        void run() {}
    }

    @Test
    void findsLazyBeansAndClassesBehindAnInterface() {
        App app = node(Indirect.class);
        app.set("app.hour=3", "app.hidden=0 0 ${app.hour} * * *", "app.late=@yearly");

        assertRefused(app, "app.late", SECRET);
        assertThatThrownBy(() -> app.set("app.hour=24")).hasMessageContaining("app.hidden: ");

        app.bean(Late.class);
        app.write(app.change("default").rollBackTo(0));
        assertThat(keysThatNeedARestart(app)).containsExactly("app.late");
    }

    @Test
    void expressionThatCallsCodeMustBeForced() {
        App app = node(Indirect.class);

        assertThatThrownBy(() -> app.set("app.hours=2")).hasMessageContaining("force the change");
        app.write(app.change("default", "app.hours=2").force());
        app.set("app.greeting=hi");

        assertThat(keysThatNeedARestart(app)).containsExactly("app.greeting", "app.hours");
    }

    @Test
    void responseNamesWhatNeedsARestart() {
        App app = node(Indirect.class);
        SyncConfigEndpoint endpoint = new SyncConfigEndpoint(
                app.bean(SyncConfig.class),
                app.bean(ConfigSection.class),
                new DocumentDescriber(
                        new Binder(List.of()).bindOrCreate("none", SyncConfigEndpointProperties.class), Stream.empty()),
                new ChangeHints(
                        BindingPolicy.of(
                                List.of(),
                                app.bean(ConfigImport.class).sources(),
                                app.bean(StartupValidator.class).binder()),
                        app.bean(LiveEnvironment.class),
                        false));

        for (boolean dryRun : List.of(true, false)) {
            // The dry run guesses the present value, which the response must not confirm.
            String value = dryRun ? "-" : "@daily";
            assertThat(endpoint.write(
                                    SecurityContext.NONE,
                                    "default",
                                    0L,
                                    "app.late=" + value,
                                    null,
                                    null,
                                    null,
                                    null,
                                    null,
                                    null,
                                    null,
                                    false,
                                    dryRun)
                            .getBody())
                    .asInstanceOf(InstanceOfAssertFactories.MAP)
                    .containsEntry("outcome", dryRun ? "dry-run" : "stored")
                    .containsEntry("unbound", List.of())
                    .containsEntry(
                            "restartRequired",
                            List.of("app.late: cron of @Scheduled on " + Late.class.getName() + ".run"));
        }
    }

    /** Follows one attribute, and fails while {@code app.broken} is set. */
    static class Follower implements AnnotationCheck<SyncLocked> {

        final List<String> seen = new CopyOnWriteArrayList<>();
        private final Environment environment;

        Follower(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Class<SyncLocked> type() {
            return SyncLocked.class;
        }

        @Override
        public void check(Candidate<SyncLocked> candidate) {}

        @Override
        public Set<String> liveAttributes() {
            return Set.of("lease");
        }

        @Override
        public void refresh() {
            if (environment.containsProperty("app.broken")) {
                throw new IllegalStateException("broken");
            }
            seen.add(environment.getRequiredProperty("app.lease"));
        }

        @SyncLocked(name = "a", lease = "${app.lease:1s}")
        void locked() {}
    }

    @Test
    @DisplayName("G15: a live attribute is refreshed before the change counts as applied, or else reported")
    void failedRefreshIsReportedAndRepeated() {
        App app = node(Follower.class);
        app.set("app.lease=2s");
        app.set("app.other=1");
        assertThat(keysThatNeedARestart(app)).isEmpty();

        app.set("app.lease=3s", "app.broken=true");
        assertThat(keysThatNeedARestart(app)).containsExactly("app.lease");

        app.write(app.change("default").remove("app.broken"));
        assertThat(keysThatNeedARestart(app)).isEmpty();
        assertThat(app.bean(Follower.class).seen).containsExactly("2s", "3s");
    }
}
