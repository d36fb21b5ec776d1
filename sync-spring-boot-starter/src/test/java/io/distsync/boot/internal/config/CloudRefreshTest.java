package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

@FullBuildTest
@ExtendWith(OutputCaptureExtension.class)
class CloudRefreshTest extends ConfigApplications {

    private static final String EVENTS = "--sync.config.publish-event=true";

    @ConfigurationProperties("pool")
    static class MutablePool {

        volatile String name = "";
        final List<String> assigned = new CopyOnWriteArrayList<>();

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
            assigned.add(name);
        }
    }

    static class Mailer {

        private volatile @Nullable String sender;

        public @Nullable String getSender() {
            return sender;
        }

        public void setSender(@Nullable String sender) {
            this.sender = sender;
        }
    }

    static class Unrelated {

        @Bean
        @ConfigurationProperties("mailer")
        Mailer mailer() {
            Mailer mailer = new Mailer();
            mailer.setSender("shop");
            return mailer;
        }
    }

    @RefreshScope
    static class Scoped {

        @Value("${pool.name:none}")
        private String name;

        String name() {
            return name;
        }
    }

    @EnableConfigurationProperties(MutablePool.class)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class Cloud {

        final List<Set<String>> events = new CopyOnWriteArrayList<>();

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            events.add(event.getKeys());
        }
    }

    @BeforeEach
    void writeFile() throws IOException {
        file("application.yaml", "spring.config.import: 'optional:sync:'");
    }

    @Test
    void mutablePropertiesAndRefreshScopeFollow(CapturedOutput output) {
        App app = start(
                application(Cloud.class, Scoped.class),
                "--sync.config.refresh-scope=true",
                "--sync.config.refresh-jitter=10ms",
                EVENTS);
        assertThat(app.bean(Scoped.class).name()).isEqualTo("none");

        app.set("pool.name=new");

        eventually().until(() -> app.bean(Scoped.class).name().equals("new"));
        assertThat(app.bean(MutablePool.class).name).isEqualTo("new");
        assertThat(app.bean(Cloud.class).events).containsExactly(Set.of("pool.name"));
        assertThat(output).doesNotContain("listener failed", Pool.class.getName());
    }

    @Test
    void onlyAChangeOfItsOwnPropertiesResetsABean() {
        App app = start(application(Cloud.class, Unrelated.class), EVENTS, "--pool.name=n${pool.max-connections:1}");
        MutablePool pool = app.bean(MutablePool.class);

        publish(app, "logging.level.unrelated=warn");
        assertThat(pool.assigned).containsExactly("n1");

        publish(app, "pool.max-connections=2");
        publish(app, "pool.max-connections=3");
        assertThat(pool.name).isEqualTo("n3");
        assertThat(app.bean(Mailer.class).getSender()).isEqualTo("shop");
    }

    @Test
    void changeBackToTheValueBeforeARefreshIsBound() throws IOException {
        file("application.yaml", "spring.config.import: 'optional:sync:'", "pool.name: first");
        App app = start(application(Cloud.class), EVENTS);
        file("application.yaml", "spring.config.import: 'optional:sync:'", "pool.name: second");
        app.bean(ContextRefresher.class).refresh();
        assertThat(app.bean(MutablePool.class).name).isEqualTo("second");

        publish(app, "pool.name=first");

        assertThat(app.bean(MutablePool.class).name).isEqualTo("first");
    }

    @Test
    void changeThroughAPlaceholderIsBoundAfterARefresh() {
        App app = start(application(Cloud.class), EVENTS, "--pool.name=n${logging.level.unrelated:1}");
        app.bean(ContextRefresher.class).refresh();

        publish(app, "logging.level.unrelated=warn");

        assertThat(app.bean(MutablePool.class).name).isEqualTo("nwarn");
    }

    /** Waits for the listener of the application, which runs after the rebinding. */
    private void publish(App app, String property) {
        List<Set<String>> events = app.bean(Cloud.class).events;
        int before = events.size();
        app.set(property);
        eventually().until(() -> events.size() > before);
    }

    @Test
    void noBeanIsReboundByDefault() {
        App app = start(
                application(Cloud.class, Scoped.class),
                "--sync.config.refresh-scope=true",
                "--sync.config.refresh-jitter=0s");
        assertThat(app.bean(Scoped.class).name()).isEqualTo("none");

        app.set("pool.name=new");

        // The refresh of the scope follows the event.
        eventually().until(() -> app.bean(Scoped.class).name().equals("new"));
        assertThat(app.bean(Cloud.class).events).isEmpty();
        assertThat(app.bean(MutablePool.class).name).isEmpty();
        assertThat(app.pool().name()).isEqualTo("new");
    }

    @Test
    @DisplayName("G9: a refresh by Spring Cloud keeps the last valid values, and later changes still arrive")
    void refreshKeepsTheImport() throws IOException {
        App app = start(application(Cloud.class));
        app.set("pool.name=valid");
        app.write(app.change("default", "pool.name=not valid").force());
        file("application.yaml", "spring.config.import: 'optional:sync:'", "pool.max-connections: 7");

        assertThat(app.bean(ContextRefresher.class).refresh()).containsExactly("pool.max-connections");

        assertThat(app.context().getEnvironment().getProperty("pool.name")).isEqualTo("valid");
        app.set("pool.name=later");
        assertThat(app.pool()).isEqualTo(new Pool(7, "later", List.of()));
        assertThat(app.context().getEnvironment().getProperty("pool.name")).isEqualTo("later");
    }
}
