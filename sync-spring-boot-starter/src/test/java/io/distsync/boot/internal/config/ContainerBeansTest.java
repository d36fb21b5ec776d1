package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.MessageSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.StaticMessageSource;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.Environment;
import org.springframework.validation.annotation.Validated;

/** Covers the beans that the container builds: those of {@code @Bean} methods, with injection, or with callbacks. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class ContainerBeansTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    static class Remote {

        @NotNull
        final String url;

        @Min(1)
        int retries = 3;

        final List<Duration> delays = new ArrayList<>();
        final Limits limits = new Limits(8);

        Remote(String url) {
            this.url = url;
        }

        void setRetries(int retries) {
            this.retries = retries;
        }

        List<Duration> getDelays() {
            return delays;
        }

        Limits getLimits() {
            return limits;
        }
    }

    static class Limits {

        int size;

        Limits(int initialSize) {
            this.size = initialSize;
        }

        void setSize(int size) {
            this.size = size;
        }
    }

    @Configuration
    static class RemoteConfiguration {

        final AtomicInteger calls = new AtomicInteger();

        @Bean
        @Validated
        @ConfigurationProperties("remote")
        Remote remote() {
            calls.incrementAndGet();
            return new Remote("preset");
        }
    }

    /** The container reads an imported class from its file, and resolves its methods later. */
    @ImportAutoConfiguration(RemoteConfiguration.class)
    static class Library {}

    record RemoteClient(LiveProperties<Remote> remote) {}

    @Test
    void valuesForABeanMethodAreValidatedWithoutTouchingTheBean() {
        App app = start(application(Library.class), IMPORT, "--sync.config.prefixes=remote");

        for (String line : List.of(
                "remote.retries=three", "remote.retries=0", "remote.delays[0]=three", "remote.limits.size=three")) {
            assertThatThrownBy(() -> app.set(line), line)
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageStartingWith(line.substring(0, line.indexOf('=')))
                    .hasMessageNotContaining("three");
        }
        app.set("remote.retries=5", "remote.delays=1s", "remote.limits.size=1");

        assertThat(app.bean(Remote.class)).usingRecursiveComparison().isEqualTo(new Remote("preset"));
        assertThat(app.bean(RemoteConfiguration.class).calls).hasValue(1);
    }

    @Test
    void beanOfAMethodIsLive() {
        App app = start(application(RemoteConfiguration.class, RemoteClient.class), IMPORT);

        app.set("remote.retries=5");

        Remote live = app.bean(RemoteClient.class).remote().get();
        assertThat(live.retries).isEqualTo(5);
        assertThat(live.url).isEqualTo("preset");
        assertThat(app.bean(Remote.class).retries).isEqualTo(3);
    }

    static class AssortedConfiguration {

        @Bean
        @ConfigurationProperties("ports")
        Map<String, Integer> ports() {
            return new HashMap<>();
        }

        @Bean
        @ConfigurationProperties("database")
        DataSource database() {
            return new JdbcDataSource();
        }
    }

    @Test
    void mapsAndImplementationsOfTheReturnTypeAreValidated() {
        App app = start(application(AssortedConfiguration.class), IMPORT, "--sync.config.prefixes=ports,database");

        app.set("ports.http=80", "database.login-timeout=5");

        assertThat(app.context().getBean("ports")).isEqualTo(Map.of());
        assertThatThrownBy(() -> app.set("ports.http=eighty")).hasMessageStartingWith("ports.http");
        assertThatThrownBy(() -> app.set("database.login-timeout=five"))
                .hasMessageStartingWith("database.login-timeout");
    }

    record ReservedClient(LiveProperties<SyncProperties> properties) {}

    @Test
    void typeWithAReservedPrefixCanBeInjected() {
        App app = start(application(ReservedClient.class), IMPORT);

        app.set("pool.name=changed");

        assertThat(app.bean(ReservedClient.class).properties().get()).isEqualTo(app.bean(SyncProperties.class));
    }

    @ConfigurationProperties("mail")
    static class Mail {

        @Autowired
        Environment environment;

        @Value("${pool.name:none}")
        String pool = "";

        String sender = "";
        String summary = "";

        void setSender(String sender) {
            this.sender = sender;
        }

        @PostConstruct
        void summarize() {
            if (sender.contains(" ")) {
                throw new IllegalStateException("'" + sender + "' is no address");
            }
            summary = sender + " " + pool + " " + environment.getProperty("pool.max-connections");
        }
    }

    @EnableConfigurationProperties(Mail.class)
    record MailClient(LiveProperties<Mail> mail) {}

    @Test
    void injectionAndCallbacksSeeTheChange() {
        App app = start(application(MailClient.class), IMPORT, "--sync.config.prefixes=mail,pool");

        app.set("mail.sender=shop", "pool.name=eu", "pool.maxConnections=2");

        assertThat(app.bean(MailClient.class).mail().get().summary).isEqualTo("shop eu 2");

        app.set("mail.sender=hunter2 x");

        assertThat(app.status().problems()).containsExactly("mail: '******' is no address");
        assertThat(app.bean(MailClient.class).mail().get().sender).isEqualTo("shop");
    }

    static class SharedConfiguration {

        private final Remote shared = new Remote("shared");

        @Bean
        @ConfigurationProperties("remote")
        Remote remote() {
            return shared;
        }
    }

    @Test
    void beanThatCannotBeCopiedStaysFixedWithAWarning(CapturedOutput output) {
        App app = start(application(SharedConfiguration.class, RemoteClient.class), IMPORT);

        app.set("remote.retries=5");

        assertThat(app.bean(RemoteClient.class).remote().get().retries).isEqualTo(3);
        assertThat(output).contains("LiveProperties<" + Remote.class.getName() + "> keeps its values");
    }

    @ImportAutoConfiguration(PropertyPlaceholderAutoConfiguration.class)
    record Greeter(
            @Value("${app.greeting:hello}") String greeting,
            @Value("${app.delay:1s}") Duration delay) {}

    @Lazy
    static class Report {

        @Value("${app.title}")
        String title = "";
    }

    @Test
    void valueThatWouldFailInjectionIsRefused() {
        App app = start(application(Greeter.class, Report.class), IMPORT, "--sync.config.prefixes=app");
        app.set("app.title=sales", "app.delay=2s", "app.greeting=#{'a' + 'b'}", "app.template=Dear ${customer}");

        for (String line : List.of(
                "app.delay=hunter2",
                "app.greeting=${hunter2}",
                "app.greeting=hunter2#{",
                "app.greeting=hunter2${app.greeting}")) {
            assertThatThrownBy(() -> app.set(line), line)
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageContaining(line.substring(0, line.indexOf('=')))
                    .hasMessageNotContaining("hunter2");
        }
        assertThatThrownBy(() -> app.write(app.change("default").remove("app.title")))
                .hasMessageContainingAll("app.title", "Report");
    }

    @ConfigurationProperties("global")
    static class Global {

        static int limit;

        void setLimit(int value) {
            limit = value;
        }
    }

    @Test
    void refusedChangeDoesNotReachAStaticField() {
        App app = start(application(Global.class), IMPORT);
        int before = Global.limit;

        assertThatThrownBy(() -> app.set("global.limit=7", "pool.max-connections=many"))
                .isInstanceOf(InvalidConfigException.class);

        assertThat(Global.limit).isEqualTo(before);
        assertThatThrownBy(() -> app.set("global.limit=many")).hasMessageStartingWith("global.limit");
    }

    @ConfigurationProperties("tree")
    record Tree(Map<String, Object> nodes) {}

    @EnableConfigurationProperties(Tree.class)
    static class WithTree {}

    @Test
    void storedKeyThatExhaustsTheStackIsRejected() throws InterruptedException {
        PropertiesBinder binder = start(application(WithTree.class), IMPORT)
                .bean(StartupValidator.class)
                .binder();
        ConfigSnapshot deep = new ConfigSnapshot(List.of(
                new ConfigDocument("default", 1, Map.of("tree.nodes" + ".a".repeat(500), "1"), "", "", Instant.EPOCH)));
        List<String> problems = new CopyOnWriteArrayList<>();

        // For 256 kB or more, glibc may reuse the 1 MB stack of an ended thread, on which compiled code binds the key.
        Thread small =
                new Thread(null, () -> problems.addAll(binder.tryBind(deep).problems()), "small-stack", 200 * 1024);
        small.start();
        small.join();

        assertThat(problems).containsExactly("tree: is nested too deeply");
    }

    @Lazy
    @ConfigurationProperties("unused")
    static class Unused {

        void setPort(int port) {}
    }

    @Test
    void beansThatAreNeverCreatedPreventNeitherTheStartNorAChange() {
        App app = start(application(Unused.class, Greeter.class, Report.class), IMPORT, "--unused.port=none");

        app.set("pool.name=changed");

        assertThat(app.pool().name()).isEqualTo("changed");
    }

    static final class Code {

        final String text;

        private Code(String text) {
            this.text = text;
        }
    }

    @ConfigurationProperties("shop")
    record Shop(@Nullable Code code) {}

    @EnableConfigurationProperties(Shop.class)
    record ShopClient(LiveProperties<Shop> shop) {}

    /** The container creates this class first, because it declares the message source. */
    static class EarlyConfiguration {

        @Bean
        MessageSource messageSource() {
            return new StaticMessageSource();
        }

        @Bean
        @ConfigurationPropertiesBinding
        Converter<String, Code> codes(MessageSource messages) {
            return Code::new;
        }
    }

    @Test
    void converterMayDependOnTheFirstBean() {
        App app = start(application(EarlyConfiguration.class, ShopClient.class), IMPORT, "--shop.code=a");

        assertThat(app.bean(ShopClient.class).shop().get().code())
                .extracting("text")
                .isEqualTo("a");
    }
}
