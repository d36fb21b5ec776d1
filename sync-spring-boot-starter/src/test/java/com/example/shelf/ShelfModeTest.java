package com.example.shelf;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;

/** Tests a mode that another module adds with its {@code spring.factories} and the public API alone. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class ShelfModeTest {

    private static final String MODE = "--sync.mode=book-shelf";
    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String ANALYSIS = "APPLICATION FAILED TO START";

    private final LocalSyncBackend shelf = LocalSyncBackend.create();

    @TempDir
    private Path module;

    private URLClassLoader classPath;

    @BeforeEach
    void addModule() throws IOException {
        ShelfBackend.SHELVES.put("top", shelf);
        register(ShelfModeProvider.class);
        classPath = new URLClassLoader(
                new URL[] {module.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterEach
    void removeModule() throws IOException {
        classPath.close();
        ShelfBackend.SHELVES.clear();
        shelf.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"book-shelf", "BOOK_SHELF", " bookShelf "})
    void serviceUsesTheBackendOfTheMode(String spelling) {
        try (ConfigurableApplicationContext context = application().run("--sync.mode=" + spelling)) {
            assertThat(context.getBean(SyncService.class).status().backend().name())
                    .isEqualTo("book-shelf");
            assertThat(SyncModeProvider.of(context.getEnvironment(), classPath).name())
                    .isEqualTo("book-shelf");
        }
    }

    /** A condition is evaluated before any bean exists, so only the provider can have read its property. */
    @Test
    void importReadsTheStoreThroughTheProvider() {
        storeGreeting();

        try (ConfigurableApplicationContext context = application(Greeter.class).run(MODE, IMPORT)) {
            assertThat(context.containsBean("greeter")).isTrue();
        }
    }

    /** The import has read an empty local store before the initializer runs. */
    @Test
    void importReadsAgainIfTheModeIsSelectedLate() throws IOException {
        register(TrustingProvider.class);
        storeGreeting();

        try (ConfigurableApplicationContext context = application(Reader.class)
                .initializers(
                        it -> TestPropertyValues.of("sync.mode=book-shelf").applyTo(it))
                .run(IMPORT)) {
            assertThat(context.getBean("greeting")).isEqualTo("hello");
        }
    }

    @Test
    void modeBringsItsPropertyHealthSectionAndMeter() {
        ShelfBackend.SHELVES.put("bottom", shelf);

        try (ConfigurableApplicationContext context = application(Operations.class)
                .run(MODE, "--sync.book-shelf.name=bottom", "--management.endpoints.web.exposure.include=sync")) {
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean("shelfMeters", MeterBinder.class).bindTo(meters);

            assertThat(context.getBean(SyncHealthIndicator.class).health().getDetails())
                    .contains(entry("mode", "book-shelf"), entry("shelf", Map.of("name", "bottom", "status", "UP")));
            assertThat(context.getBean(SyncEndpoint.class).service(null, null).sections())
                    .containsEntry("shelf", new ShelfProperties("bottom"));
            assertThat(meters.get("sync.shelf.count")
                            .tag("shelf", "bottom")
                            .gauge()
                            .value())
                    .isEqualTo(2);
        }
    }

    @Test
    void logEventHasItsNameAndEscapedArguments() {
        ShelfBackend.SHELVES.put("two\nlines", shelf);
        Logger log = (Logger) LoggerFactory.getLogger(ShelfBackend.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();

        application()
                .initializers(afterLoggingIsReset -> log.addAppender(lines))
                .run(MODE, "--sync.book-shelf.name=two\nlines")
                .close();
        log.detachAppender(lines);

        assertThat(lines.list).singleElement().satisfies(line -> {
            assertThat(line.getFormattedMessage()).isEqualTo("Opened the shelf two\\nlines");
            assertThat(line.getKeyValuePairs())
                    .extracting(pair -> pair.key, pair -> pair.value)
                    .containsExactly(tuple("event.action", "sync.shelf.opened"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"--spring.config.import=", IMPORT, "--spring.config.import=optional:sync:"})
    void configurationErrorIsAnalyzed(String imports, CapturedOutput output) {
        assertStartFails(MODE, imports, "--sync.book-shelf.name=missing");

        assertThat(output).contains(ANALYSIS, "There is no shelf 'missing'.", "Build the shelf.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--spring.config.import=", IMPORT})
    void unknownModeListsTheAvailableModes(String imports, CapturedOutput output) {
        assertStartFails("--sync.mode=other", imports);

        assertThat(output).contains(ANALYSIS, "(book-shelf, kafka, local, redis), but is 'other'");
    }

    @Test
    void unknownModeFailsBesideABackendOfTheApplication() {
        assertThatThrownBy(() -> application(OwnBackend.class).run("--sync.mode=redsi"))
                .hasStackTraceContaining("but is 'redsi'");
    }

    @Test
    void twoProvidersOfOneNameFailTheStart(CapturedOutput output) throws IOException {
        register(SecondRedisProvider.class);

        assertStartFails();

        assertThat(output)
                .contains(ANALYSIS, "has two providers", SecondRedisProvider.class.getName(), ".RedisModeProvider");
    }

    @Test
    void configurationThatAComponentScanCouldFindFailsTheStart(CapturedOutput output) throws IOException {
        register(ScannableProvider.class);

        assertStartFails(MODE);

        assertThat(output).contains(ANALYSIS, Scannable.class.getName(), "Remove @Configuration");
    }

    @ParameterizedTest
    @ValueSource(classes = CamelCaseProvider.class)
    void invalidNameFailsTheStartAndNamesItsProvider(Class<? extends SyncModeProvider> provider, CapturedOutput output)
            throws IOException {
        register(provider);

        assertStartFails();

        assertThat(output).contains(ANALYSIS, provider.getName(), "lower case");
    }

    @Test
    void modeYieldsToABackendOfTheApplication(CapturedOutput output) {
        try (ConfigurableApplicationContext context =
                application(OwnBackend.class).run(MODE, "--sync.book-shelf.name=missing")) {
            assertThat(context.getBeanNamesForType(SyncBackend.class)).containsExactly("ownBackend");
        }

        assertThat(output).contains("sync.book-shelf.name, because the application defines its own SyncBackend bean");
    }

    @Test
    void startupReportKnowsTheSettingsOfTheMode(CapturedOutput output) {
        application()
                .run(MODE, "--sync.book-shelf.name=top", "--sync.book-shelf.nmae=a", "--sync.prefix=shop:")
                .close();
        application().run("--sync.mode=local", "--sync.book-shelf.name=top").close();

        assertThat(output.getAll())
                .containsOnlyOnce("Ignoring sync.book-shelf.name")
                .contains(
                        "Ignoring sync.book-shelf.name, because sync.mode is local",
                        "Ignoring sync.book-shelf.nmae, because distsync has no such setting",
                        "Ignoring sync.prefix, because sync.mode is book-shelf");
    }

    @Test
    void springCloudDoesNotRebindThePropertiesOfTheMode() {
        try (ConfigurableApplicationContext context =
                application(Refreshing.class).run(MODE)) {
            assertThat(context.getBean(ConfigurationPropertiesBeans.class).getBeanNames())
                    .doesNotContain(context.getBeanNamesForType(ShelfProperties.class));
        }
    }

    @Test
    void modeUsesNoInternalType() {
        noClasses()
                .that()
                .areNotAssignableTo(ShelfModeTest.class)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.distsync..internal..", "io.distsync.backend.support")
                .check(new ClassFileImporter().importPackagesOf(getClass()));
    }

    private void register(Class<? extends SyncModeProvider> provider) throws IOException {
        Files.writeString(
                Files.createDirectories(module.resolve("META-INF")).resolve("spring.factories"),
                SyncModeProvider.class.getName() + "=" + provider.getName());
    }

    private void storeGreeting() {
        try (SyncService service = SyncService.builder(shelf).build();
                SyncConfig config = SyncConfig.builder(service, "orders").build()) {
            config.write(ConfigChange.of("default", 0).set("greeting", "hello"));
        }
    }

    private SpringApplicationBuilder application(Class<?>... sources) {
        return new SpringApplicationBuilder(Application.class)
                .sources(sources)
                .resourceLoader(new DefaultResourceLoader(classPath))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties("spring.application.name=orders");
    }

    private void assertStartFails(String... arguments) {
        assertThatThrownBy(() -> application().run(arguments)).isInstanceOf(RuntimeException.class);
    }

    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncConfigAutoConfiguration.class})
    static class Application {}

    @ImportAutoConfiguration({SyncHealthAutoConfiguration.class, SyncEndpointAutoConfiguration.class})
    static class Operations {}

    @ImportAutoConfiguration(ConfigurationPropertiesRebinderAutoConfiguration.class)
    static class Refreshing {}

    static class Greeter {

        @Bean
        @ConditionalOnProperty("greeting")
        String greeter() {
            return "greeter";
        }
    }

    static class Reader {

        @Bean
        String greeting(Environment environment) {
            return environment.getProperty("greeting", "none");
        }
    }

    static class OwnBackend {

        @Bean
        SyncBackend ownBackend() {
            return LocalSyncBackend.create();
        }
    }

    static class TrustingProvider extends ShelfModeProvider {

        @Override
        public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
            return true;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Scannable {}

    static class ScannableProvider extends ShelfModeProvider {

        @Override
        public Class<?> configuration() {
            return Scannable.class;
        }
    }

    static class CamelCaseProvider extends ShelfModeProvider {

        @Override
        public String name() {
            return "bookShelf";
        }
    }

    static class SecondRedisProvider extends ShelfModeProvider {

        @Override
        public String name() {
            return "redis";
        }
    }
}
