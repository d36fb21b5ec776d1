package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.distsync.SyncService;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.config.endpoint.ChangeHints;
import io.distsync.boot.internal.config.endpoint.ConfigSection;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.validation.annotation.Validated;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class LivePropertiesTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    @Test
    @DisplayName("G2: a change that does not bind is visible in health, meters and the log")
    void invalidChangeIsVisible(CapturedOutput output) {
        App app = start(application(SimpleMeterRegistry.class), IMPORT);
        List<Integer> seen = new CopyOnWriteArrayList<>();
        app.bean(Client.class).pool().onChange(pool -> seen.add(pool.maxConnections()));
        app.set("pool.maxConnections=20");

        assertThatThrownBy(() -> app.set("pool.maxConnections=many"))
                .hasMessage("pool.max-connections: cannot be bound to int");
        app.write(app.change("default", "pool.maxConnections=many", "pool.name=other")
                .force());

        assertThat(app.pool()).isEqualTo(new Pool(20, "main", List.of()));
        assertThat(app.context().getEnvironment().getProperty("pool.max-connections"))
                .isEqualTo("20");
        StatusSection.Report health = app.bean(ConfigSection.class).health();
        assertThat(health.level()).isEqualTo(StatusSection.Level.DEGRADED);
        assertThat(List.of(health.toString(), output.getAll()))
                .allMatch(text -> text.contains("pool.max-connections: cannot be bound to int"));
        MeterRegistry meters = app.bean(MeterRegistry.class);
        DocumentedMeters.assertRegistered(meters, ConfigMeter.values());
        assertThat(meters.get("sync.config.valid").gauge().value()).isZero();
        assertThat(meters.get("sync.config.version").gauge().value()).isEqualTo(1);
        assertThat(meters.get("sync.config.changes")
                        .tag("outcome", "rejected")
                        .functionCounter()
                        .count())
                .isEqualTo(1);

        app.write(app.change("default").rollBackTo(1));
        assertThat(app.set("pool.max-connections=30").document().values()).containsOnlyKeys("pool.max-connections");

        eventually().untilAsserted(() -> assertThat(seen).containsExactly(10, 20, 30));
        eventually().until(() -> app.bean(ConfigSection.class).health().level() == StatusSection.Level.UP);
    }

    @Test
    @DisplayName("G9: the import overrides the importing file and its profiles, but not the command line")
    void precedence() throws IOException {
        file("application.yaml", "spring.config.import: 'sync:'", "pool.max-connections: 1", "region: eu");
        file("application-prod.yaml", "pool.max-connections: 2");
        App app = start(application(), "--spring.profiles.active=prod,canary", "--pool.name=fixed");

        assertThat(app.set(
                                "pool.max-connections=3",
                                "pool.name=ignored",
                                "pool.hosts[0]=${region}-a",
                                "pool.hosts[1]=b")
                        .overridden())
                .containsOnly(entry("pool.name", "commandLineArgs"));
        assertThat(app.pool()).isEqualTo(new Pool(3, "fixed", List.of("eu-a", "b")));

        app.write(app.change("canary", "pool.max-connections=5"));
        app.write(app.change("prod", "pool.max-connections=4", "pool.hosts[0]=c"));

        assertThat(app.pool()).isEqualTo(new Pool(5, "fixed", List.of("c")));
        assertThat(app.set("pool.hosts[1]=d").overridden())
                .contains(
                        entry("pool.hosts[1]", "sync:orders/prod"),
                        entry("pool.max-connections", "sync:orders/canary"));
    }

    @Test
    @DisplayName("G9: the result of a write names a profile's file that overrides a key")
    void overridingFileIsNamed(@TempDir Path external) throws IOException {
        file("application.yaml", "spring.config.import: 'sync:'");
        Files.writeString(external.resolve("application-prod.yaml"), "pool.maxConnections: 2");
        App app = start(
                application(),
                "--spring.profiles.active=prod",
                "--spring.config.additional-location=" + external.toUri());

        assertThat(app.set("pool.max-connections=3").overridden().get("pool.max-connections"))
                .contains("application-prod.yaml");
        assertThat(app.pool().maxConnections()).isEqualTo(2);
    }

    @Test
    @DisplayName("G7: a secret that fails conversion, a constructor or a listener appears in no message")
    void secretsStayHidden(CapturedOutput output) {
        App app = start(application(), IMPORT, "--vault=hunter2 x");
        for (String line : List.of(
                "pool.max-connections=hunter2",
                "pool.name=hunter2 x",
                "pool.name=${vault}",
                "pool.hosts[3]=hunter2",
                "pool.name=hunter2${pool.name}")) {
            assertThatThrownBy(() -> app.write(app.change("default", line).clear()))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasNoCause()
                    .hasMessageStartingWith("pool")
                    .hasMessageNotContaining("hunter2");
            app.write(app.change("default", line).clear().force());
            assertThat(app.bean(ConfigSection.class).health().toString())
                    .contains("problems")
                    .doesNotContain("hunter2");
        }
        app.set("pool.name=hunter2");
        app.bean(Client.class).pool().onChange(pool -> {
            throw new IllegalStateException(new NumberFormatException(pool.name()));
        });

        eventually().until(() -> output.getAll().contains("NumberFormatException"));
        assertThat(output).contains("name '******' must be one word").doesNotContain("hunter2");
    }

    @Test
    @DisplayName("G9: reserved keys and keys outside the prefixes are neither written nor imported")
    void keysAreRestricted() {
        App app = start(application(), IMPORT, "--sync.config.prefixes=pool,logging.level");
        for (String key : List.of("spring.datasource.url", "SER-VER.port", "sync.mode", "logging.config", "pool.a/b")) {
            assertThatThrownBy(
                            () -> app.write(app.change("default").set(key, "x").force()))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageContaining(key);
        }
        assertThatThrownBy(() -> app.set("pools.size=1")).hasMessageContaining("outside the prefixes");

        try (SyncConfig unchecked =
                SyncConfig.builder(app.bean(SyncService.class), "orders").build()) {
            unchecked.write(app.change("default", "server.port=1", "other=1", "pool.name=new"));
        }

        eventually().until(() -> app.pool().name().equals("new"));
        assertThat(List.of("server.port", "other")).noneMatch(app.context().getEnvironment()::containsProperty);
        assertThat(app.bean(ConfigSection.class).describe(10))
                .containsEntry("ignoredKeyCount", 2)
                .extractingByKey("ignoredKeys", InstanceOfAssertFactories.LIST)
                .containsOnly("server.port", "other");
    }

    @ImportAutoConfiguration(SyncTestAutoConfiguration.class)
    static class WithTestStore {}

    @Test
    void resetOfTheTestStoreRestoresTheDefaults() {
        App app = start(application(WithTestStore.class), IMPORT);
        app.set("pool.name=changed");

        app.bean(SyncTestStore.class).reset();

        assertThat(app.pool().name()).isEqualTo("main");
        eventually().until(() -> app.bean(ConfigSection.class).health().level() == StatusSection.Level.UP);
    }

    @Test
    void propertiesAreFixedWithoutTheImport() {
        App app = start(application(), "--pool.name=fixed");

        assertThat(app.pool()).isSameAs(app.bean(Pool.class));
        assertThat(app.context().getBeanNamesForType(SyncConfig.class)).isEmpty();
        assertThat(app.bean(SyncService.class).status().topics()).isEmpty();
    }

    @Test
    void allBeansCanBeListedWhileSyncIsDisabled() {
        App app = start(application(), IMPORT, "--sync.enabled=false");

        assertThat(app.context().getBeansOfType(Object.class)).doesNotContainKey("syncLiveProperties");
        assertThat(app.pool()).isSameAs(app.bean(Pool.class));
    }

    @Test
    void changeSeesTheCurrentKeysOfAMutableSource() {
        App app = start(application(), IMPORT);
        Map<String, Object> local = new ConcurrentHashMap<>(Map.of("other", "1"));
        app.context().getEnvironment().getPropertySources().addFirst(new MapPropertySource("local", local));
        app.set("pool.max-connections=20");

        local.put("pool.maxConnections", "7");
        assertThat(app.set("pool.name=second").overridden()).containsOnly(entry("pool.max-connections", "local"));
        assertThat(app.pool().maxConnections()).isEqualTo(7);

        local.remove("pool.maxConnections");
        assertThat(app.set("pool.name=third").overridden()).isEmpty();
        assertThat(app.pool().maxConnections()).isEqualTo(20);
    }

    @Test
    void firstStoredElementReplacesALocalListWithAWarning() {
        App app = start(application().properties("pool.hosts[0]=a", "pool.hosts[1]=b"), IMPORT);
        ChangeHints hints = new ChangeHints(
                BindingPolicy.of(
                        List.of(),
                        app.bean(ConfigImport.class).sources(),
                        app.bean(StartupValidator.class).binder()),
                app.bean(LiveEnvironment.class),
                false);

        assertThat(hints.warnings(
                        app.status().active(), app.set("pool.hosts[0]=x").document(), List.of()))
                .containsExactly("another source also defines the list 'pool.hosts', and lists are not merged");
        assertThat(app.pool().hosts()).containsExactly("x");
        assertThat(hints.warnings(
                        app.status().active(), app.set("pool.hosts[1]=y").document(), List.of()))
                .isEmpty();
    }

    @Test
    void writerRejectsUnknownLogLevels() {
        App app = start(application(), IMPORT, "--sync.config.prefixes=pool,logging.level");
        app.set("logging.level.com.example=debug");

        assertThatThrownBy(() -> app.set("logging.level.com.example=debg"))
                .hasMessageStartingWith("logging.level.com.example: cannot be bound");
    }

    @Test
    void invalidSettingsFailStartup() {
        assertThatThrownBy(() -> start(application(), IMPORT + "a,sync:b"))
                .hasMessageContaining("only one sync: location");
        assertThatThrownBy(() -> start(application(), IMPORT, "--sync.config.prefixes=spring.mail"))
                .hasRootCauseInstanceOf(InvalidSyncPropertyException.class);
    }

    record Cents(long amount) {}

    @Validated
    @ConfigurationProperties(prefix = "quota", ignoreUnknownFields = false)
    record Quota(
            @Max(1000) int requests,

            @Size(max = 3, message = "${validatedValue} is too long")
            String code,

            Cents price) {}

    @EnableConfigurationProperties(Quota.class)
    record QuotaClient(LiveProperties<Quota> quota) {}

    @ConfigurationProperties("app")
    static class Settings {

        private final Workers workers = new Workers(8);

        public Workers getWorkers() {
            return workers;
        }
    }

    static class Workers {

        private int size;

        Workers(int initialSize) {
            this.size = initialSize;
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }
    }

    @EnableConfigurationProperties(Settings.class)
    record SettingsClient(LiveProperties<Settings> settings) {}

    @ConfigurationProperties("outer")
    record Outer(@DefaultValue Settings settings) {}

    @EnableConfigurationProperties(Outer.class)
    record OuterClient(LiveProperties<Outer> outer) {}

    @Test
    void firstKeyOfNestedBeanWithoutDefaultConstructorIsBound() {
        PropertySource<?> notEnumerable = new PropertySource<>("lookup") {
            @Override
            public @Nullable Object getProperty(String key) {
                return null;
            }
        };
        App app = start(
                application(SettingsClient.class, OuterClient.class)
                        .initializers(context ->
                                context.getEnvironment().getPropertySources().addLast(notEnumerable)),
                IMPORT);

        app.set("app.workers.size=16", "outer.settings.workers.size=32");

        assertThat(app.bean(OuterClient.class)
                        .outer()
                        .get()
                        .settings()
                        .getWorkers()
                        .getSize())
                .isEqualTo(32);
        assertThat(app.bean(SettingsClient.class).settings().get().getWorkers().getSize())
                .isEqualTo(16);
    }

    @ConfigurationPropertiesBinding
    record CentsConverter(Environment injected) implements Converter<String, Cents> {

        @Override
        public Cents convert(String text) {
            return new Cents(new BigDecimal(text).movePointRight(2).longValueExact());
        }
    }

    @Test
    @FullBuildTest
    @DisplayName("G2: changes pass the application's converters and Bean Validation")
    void convertersAndBeanValidationApply() {
        App app = start(application(QuotaClient.class, CentsConverter.class), IMPORT);
        app.set("quota.requests=5", "quota.code=a", "quota.price=1.50");

        assertThatThrownBy(() -> app.set("quota.requests=10000", "quota.code=hunter2"))
                .hasMessageContainingAll("quota.code: ****** is too long", "quota.requests: ", "1000");
        assertThatThrownBy(() -> app.set("quota.reqests=1")).hasMessageContaining("quota.reqests: is unknown");
        assertThatThrownBy(() -> app.set("qouta.requests=1")).hasMessageContaining("outside the prefixes");
        app.write(app.change("default", "quota.requests=10000").force());
        assertThat(app.bean(QuotaClient.class).quota().get()).isEqualTo(new Quota(5, "a", new Cents(150)));
    }
}
