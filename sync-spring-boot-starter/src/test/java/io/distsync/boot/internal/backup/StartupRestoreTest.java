package io.distsync.boot.internal.backup;

import static io.distsync.boot.internal.backup.TestStore.VISITS;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.InvalidBackupException;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.RestoreState;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.boot.internal.restore.StartupRestore;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;

/** Tests {@code sync.restore.*}, and the start on a store with an unfinished restore. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class StartupRestoreTest {

    @TempDir
    Path directory;

    @AutoClose
    private final TestStore store = new TestStore();

    private Path file;

    /** Reads the store and the configuration while it is being created. */
    record EarlyReader(long visits, String greeting) {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncConfigAutoConfiguration.class})
    static class Application {

        @Bean
        @ConditionalOnProperty("shop.greeting")
        EarlyReader earlyReader(SyncService service, Environment environment) {
            return new EarlyReader(visits(service), environment.getRequiredProperty("shop.greeting"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(SyncHealthAutoConfiguration.class)
    static class WithHealth {}

    private static void setLogLevel(@Nullable LogLevel level) {
        LoggingSystem logging = LoggingSystem.get(StartupRestoreTest.class.getClassLoader());
        logging.setLogLevel(StartupRestore.class.getName(), level);
        logging.setLogLevel(SyncBackups.class.getName(), level);
    }

    @AfterEach
    void resetLogLevel() {
        setLogLevel(null);
    }

    @BeforeEach
    void writeBackup() throws IOException {
        file = TestStore.backup(directory, 7, Map.of("shop.greeting", "hello"));
    }

    private static long visits(SyncService service) {
        return service.fetchLatest(VISITS).map(Versioned::value).orElse(0L);
    }

    private static Versioned<Long> visit(ApplicationContext context) {
        return context.getBean(SyncService.class).optimisticUpdate(VISITS, visits -> visits + 1);
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(Application.class)
                .initializers(context -> setLogLevel(LogLevel.INFO))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF);
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return application()
                .initializers((GenericApplicationContext context) ->
                        context.registerBean("ownBackend", SyncBackend.class, store::backend))
                .run(arguments);
    }

    private ConfigurableApplicationContext startOwnService(String... arguments) {
        return application()
                .initializers((GenericApplicationContext context) ->
                        context.registerBean("ownService", SyncService.class, () -> SyncService.using(store.backend())))
                .run(arguments);
    }

    private String restore() {
        return "--sync.restore.file=" + file;
    }

    @Test
    void conditionsAndBeansSeeTheFile(CapturedOutput output) {
        try (var context = application().run("--sync.mode=local", "--spring.config.import=sync:", restore())) {
            assertThat(context.getBean(EarlyReader.class)).isEqualTo(new EarlyReader(7, "hello"));
        }
        assertThat(output).contains("verifying the file", "writing the store").doesNotContain("Ignoring");
    }

    @Test
    void ownBackendIsRestoredOnce(CapturedOutput output) {
        try (var context = start("--spring.config.import=sync:", restore())) {
            assertThat(context.getBean(EarlyReader.class)).isEqualTo(new EarlyReader(7, "hello"));
            visit(context);
        }
        try (var context = start(restore())) {
            assertThat(visit(context).value()).isEqualTo(9);
        }
        assertThat(output).containsOnlyOnce("Remove sync.restore.file");
    }

    @Test
    void operatorsSeeTheRestoreUntilThePropertyIsRemoved(CapturedOutput output) {
        assertThat(healthAfterStart(restore())).contains("disagreements", "has returned to the backup " + file);
        assertThat(healthAfterStart(restore())).contains("The restore is complete. Unset sync.restore.file");
        assertThat(healthAfterStart()).doesNotContain("disagreements");
        assertThat(output).containsOnlyOnce("This deployment disagrees with the store");
    }

    private String healthAfterStart(String... arguments) {
        try (var context = application()
                .sources(WithHealth.class)
                .initializers((GenericApplicationContext each) ->
                        each.registerBean("ownBackend", SyncBackend.class, store::backend))
                .run(arguments)) {
            Health health = context.getBean(SyncHealthIndicator.class).health();
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            return health.getDetails().toString();
        }
    }

    @Test
    void ownServiceIsRestoredBeforeABeanReceivesIt() {
        try (var context = startOwnService(restore(), "--shop.greeting=local")) {
            assertThat(context.getBean(EarlyReader.class).visits()).isEqualTo(7);
        }
    }

    @Test
    void backendThatIsNotPostProcessedIsRestored() {
        try (var context = application()
                .initializers(each -> each.getBeanFactory().registerSingleton("ownBackend", store.backend()))
                .run(restore(), "--spring.main.lazy-initialization=true")) {
            assertThat(SyncBackups.of(store.backend()).restoreState()).isEqualTo(RestoreState.COMPLETE);
            assertThat(visit(context).value()).isEqualTo(8);
        }
    }

    @Test
    void optionsReachTheRestore(CapturedOutput output) {
        long epoch = 1L << 50;
        try (var context =
                start(restore(), "--sync.restore.minimum-epoch=" + epoch, "--sync.restore.lease-wait=300ms")) {
            assertThat(visit(context).version().epoch()).isGreaterThanOrEqualTo(epoch);
        }
        assertThat(output).contains("at least 300");
    }

    @Test
    void optionsWithoutAFileAreReported(CapturedOutput output) {
        start("--sync.restore.lease-wait=1s").close();
        assertThat(output).contains("Ignoring sync.restore.lease-wait, because sync.restore.file is not set");
    }

    @ParameterizedTest
    @CsvSource({"minimum-epoch=-1, from 0 to 2^52", "lease-wait=366d, from 0s to", "timeout=0s, from 1s to"})
    void invalidOptionIsNamed(String option, String limit, CapturedOutput output) {
        assertThatThrownBy(() -> start(restore(), "--sync.restore." + option))
                .hasRootCauseInstanceOf(InvalidSyncPropertyException.class);
        assertThat(output).contains("APPLICATION FAILED TO START", limit);
    }

    @Test
    void truncatedFileWritesNothingAndClosesTheBackend(CapturedOutput output) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));

        assertThatThrownBy(() -> start(restore(), "--spring.config.import=sync:"))
                .hasRootCauseInstanceOf(InvalidBackupException.class);

        assertThat(output).contains("Could not use the backup " + file, "Copy the file again");
        assertThat(store.closes()).isOne();
        assertThat(SyncBackups.of(store.backend()).restoreState()).isEqualTo(RestoreState.NONE);
        assertThatThrownBy(() -> start("--sync.restore.verify=" + file))
                .hasCauseInstanceOf(InvalidBackupException.class);
    }

    @Test
    void otherFailuresNameTheirRemedy(CapturedOutput output) {
        assertThatThrownBy(() -> start(restore() + ".missing")).hasRootCauseInstanceOf(NoSuchFileException.class);
        assertThat(output).contains("Correct the path");

        store.write(service -> service.send(Topic.of("other", String.class), "data"));
        assertThatThrownBy(() -> start(restore())).hasRootCauseInstanceOf(RejectedException.class);
        assertThat(output).contains("already has topic 'other'", "An empty store is a new sync.prefix");

        store.disconnect();
        assertThatThrownBy(() -> start(restore(), "--sync.restore.timeout=1s"))
                .hasRootCauseInstanceOf(BackendUnavailableException.class);
        assertThat(output).contains("raise sync.restore.timeout");
    }

    @Test
    void unfinishedRestoreFailsTheStartUntilItIsContinued(CapturedOutput output) {
        store.interruptRestore(file);

        assertThatThrownBy(this::start).hasMessageContaining("unfinished restore");
        assertThatThrownBy(this::startOwnService).hasMessageContaining("unfinished restore");
        assertThatThrownBy(() -> start("--shop.greeting=early"))
                .isInstanceOf(BeanCreationException.class)
                .hasMessageContaining("unfinished restore");
        assertThat(output).contains("APPLICATION FAILED TO START", "If another node is restoring, wait for it");

        try (var context = start(restore())) {
            assertThat(visit(context).value()).isEqualTo(8);
        }
    }

    @Test
    void nodeThatStartedWithoutItsStoreRefusesAnUnfinishedRestore() throws IOException {
        store.interruptRestore(file);
        store.disconnect();
        try (var context = start()) {
            SyncService service = context.getBean(SyncService.class);
            var view = service.syncAsync(VISITS);
            store.reconnect();

            assertThatThrownBy(() -> visit(context)).isInstanceOf(RejectedException.class);
            assertThatThrownBy(() -> visits(service)).hasMessageContaining("unfinished restore");
            assertThat(service.status().backend().unreachableSince()).isNotNull();
            assertThat(service.status().backend().details()).containsEntry(BackendInfo.REFUSED, "true");
            assertThat(view).isNotDone();

            SyncBackups.of(store.backend()).restore(file, RestoreOptions.defaults());

            eventually().until(() -> view.isDone() && view.join().get() == 7);
            assertThat(visit(context).value()).isEqualTo(8);
            assertThat(service.status().backend().unreachableSince()).isNull();
        }
    }

    @Test
    void ownServiceIsClosedWhenTheStoreTurnsOutToBeUnfinished() {
        store.interruptRestore(file);
        store.disconnect();
        try (var context = startOwnService()) {
            store.reconnect();
            eventually().until(context.getBean(SyncService.class)::isClosed);
        }
    }

    @Test
    void checkCostsOneRequestForTheLifeOfANode() {
        List<String> requests = new CopyOnWriteArrayList<>();
        store.beforeRequest(requests::add);
        try (var context = start()) {
            for (int i = 0; i < 10; i++) {
                visit(context);
            }
        }
        assertThat(requests).startsWith("peek").containsOnlyOnce("peek");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--sync.restore.file|x.backup",
                "--sync.restore.file x.backup",
                "--sync.restore.file=|x.backup",
                "--sync.restore.file",
                "-Dsync.restore.file=x.backup",
                "sync.restore.file=x.backup",
                "--sync.restore.verify|x.backup",
                "--sync.prefix|shop"
            })
    void argumentThatLosesItsValueFailsTheStart(String arguments) {
        assertThatThrownBy(() -> start(arguments.split("[|]")))
                .isInstanceOf(SyncConfigurationException.class)
                .hasMessageContaining("reads no value");
    }

    @Test
    void emptyVariableOfAScriptMeansNoRestore() {
        try (var context = start("--sync.restore.file=", "--shop.greeting=hello")) {
            assertThat(visit(context).value()).isOne();
        }
    }

    @Test
    void restoredStoreStartsWithoutItsFileButNotWithAnUnreadableOne() throws IOException {
        start(restore()).close();

        Files.writeString(file, "<html>401</html>");
        assertThatThrownBy(() -> start(restore())).hasRootCauseInstanceOf(InvalidBackupException.class);
        assertThatThrownBy(() -> start("--sync.restore.file=" + directory))
                .hasRootCauseInstanceOf(InvalidBackupException.class);

        Files.delete(file);
        assertThat(healthAfterStart(restore()))
                .contains(file + " does not exist")
                .doesNotContain("The restore is complete");
    }

    @Test
    void foreignBackupIsReportedBeforeTheRestore(CapturedOutput output) throws IOException {
        Files.delete(file);
        try (TestStore source = new TestStore()) {
            SyncBackups.of(source.backend())
                    .withOrigin(new BackupOrigin("billing", "staging"))
                    .backUp(file);
        }
        String name = "--spring.application.name=shop";

        assertThatThrownBy(() -> start(restore(), name)).hasMessageContaining("sync.restore.application=billing");
        assertThat(SyncBackups.of(store.backend()).restoreState()).isEqualTo(RestoreState.NONE);

        start(
                        restore(),
                        name,
                        "--sync.restore.application=billing",
                        "--sync.restore.directory=backups",
                        "--sync.restore.replace-bookkeeping=true")
                .close();
        assertThat(output)
                .containsPattern("on store 'staging'.*The restore continues")
                .containsSubsequence("The restore continues", "Restoring backup")
                .doesNotContain("Ignoring");
    }
}
