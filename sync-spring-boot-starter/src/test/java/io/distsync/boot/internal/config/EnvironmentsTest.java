package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.tier.SlowTest;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ApplicationContextFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;

/** Covers the ways in which Spring Boot creates, converts and merges an environment. */
@SlowTest
class EnvironmentsTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    @Configuration(proxyBeanMethods = false)
    static class Empty {}

    /** Selects the environment as Spring Boot does, but starts no server. */
    static class WithoutServer implements ApplicationContextFactory {

        @Override
        public ConfigurableApplicationContext create(@Nullable WebApplicationType type) {
            return new AnnotationConfigApplicationContext();
        }
    }

    private SpringApplicationBuilder withoutAutoConfiguration() {
        return new SpringApplicationBuilder(Empty.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties("spring.application.name=orders");
    }

    private static void assertChangesArrive(App app, ApplicationContext... others) {
        String logger = "n" + UUID.randomUUID();
        app.set("pool.name=first");
        app.set("pool.name=second", "logging.level." + logger + "=debug");

        assertThat(app.pool().name()).isEqualTo("second");
        assertThat(LogLevelsTest.level(logger)).isEqualTo(LogLevel.DEBUG);
        Stream.concat(Stream.of(app.context()), Stream.of(others))
                .forEach(context -> eventually().untilAsserted(() -> {
                    assertThat(context.getEnvironment().getProperty("pool.name"))
                            .isEqualTo("second");
                    assertThat(Binder.get(context.getEnvironment())
                                    .bind("pool", Pool.class)
                                    .get())
                            .isEqualTo(app.pool());
                }));
    }

    @ParameterizedTest
    @CsvSource({
        "SERVLET,none",
        "SERVLET,reactive",
        "SERVLET,servlet",
        "REACTIVE,none",
        "REACTIVE,servlet",
        "REACTIVE,reactive",
        "NONE,servlet",
        "NONE,reactive"
    })
    @DisplayName(
            "G13: a change reaches the environment and the log levels if a property selects the type of application")
    void convertedEnvironment(WebApplicationType deduced, String selected) {
        assertChangesArrive(start(
                application().web(deduced).contextFactory(new WithoutServer()),
                IMPORT,
                "--spring.main.web-application-type=" + selected));
    }

    @Test
    void environmentOfAContextFactory() {
        assertChangesArrive(start(
                application().contextFactory(new WithoutServer() {
                    @Override
                    public ConfigurableEnvironment createEnvironment(@Nullable WebApplicationType type) {
                        return new StandardEnvironment();
                    }
                }),
                IMPORT));
    }

    @Test
    void sourcesThatAreAddedAfterTheConversionTakePartInValidation() {
        App app = start(
                application()
                        .web(WebApplicationType.SERVLET)
                        .initializers(context -> TestPropertyValues.of("late=7").applyTo(context)),
                IMPORT,
                "--spring.main.web-application-type=none");

        app.set("pool.max-connections=${late}");

        assertThat(app.pool().maxConnections()).isEqualTo(7);
    }

    @Test
    void environmentOfAnInitializerMustKeepTheImport() {
        assertChangesArrive(start(
                application().initializers(context -> {
                    ConfigurableEnvironment replacement = new StandardEnvironment();
                    replacement.merge(context.getEnvironment());
                    context.setEnvironment(replacement);
                }),
                IMPORT));
        assertThatThrownBy(() -> start(
                        application().initializers(context -> context.setEnvironment(new StandardEnvironment())),
                        IMPORT))
                .hasMessageContaining("no stored value would reach it");
    }

    @Test
    void customEnvironmentThatParentAndChildShare() {
        ConfigurableEnvironment environment = new StandardEnvironment();
        App parent = start(application().environment(environment), IMPORT);
        App child = start(application().environment(environment).parent(parent.context()), IMPORT);

        parent.set("pool.name=shared");

        eventually().until(() -> child.pool().name().equals("shared"));
        assertThat(environment.getProperty("pool.name")).isEqualTo("shared");
    }

    @Test
    void parentAndChildrenWithAndWithoutTheirOwnImport() {
        App parent = start(withoutAutoConfiguration(), IMPORT);
        App app = start(application().parent(parent.context()), IMPORT);
        App inheriting = start(withoutAutoConfiguration().parent(app.context()));
        App importing = start(withoutAutoConfiguration().parent(app.context()), IMPORT);
        App following = start(application().parent(app.context()), IMPORT);
        App closed = start(withoutAutoConfiguration().parent(app.context()));
        closed.context().close();

        assertChangesArrive(app, parent.context(), inheriting.context(), importing.context(), following.context());
        assertThat(closed.context().getEnvironment().getProperty("pool.name")).isNull();
    }

    @Test
    void bootstrapContextOfSpringCloud() {
        App app = start(
                application(), IMPORT, "--spring.cloud.bootstrap.enabled=true", "--spring.application.name=orders");

        assertChangesArrive(app, Objects.requireNonNull(app.context().getParent()));
    }
}
