package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.internal.config.endpoint.ChangeHints;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.annotation.PostConstruct;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.NotBlank;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.validation.annotation.Validated;

/** A candidate is validated as completely as possible, and never reaches the running application. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class CandidateIsolationTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String PREFIXES = "--sync.config.prefixes=p,pool";

    static class Labels {

        Map<String, String> labels = new HashMap<>(Map.of("a", "1"));

        Map<String, String> getLabels() {
            return labels;
        }
    }

    record LabelsClient(LiveProperties<Labels> live) {}

    static class MapOfTheConfiguration {

        final Map<String, String> defaults = new HashMap<>(Map.of("a", "1"));

        @Bean
        @ConfigurationProperties("p")
        Labels labels() {
            Labels labels = new Labels();
            labels.labels = defaults;
            return labels;
        }
    }

    @ConfigurationProperties("p")
    static class StaticDefault extends Labels {

        static final Map<String, String> DEFAULTS = new HashMap<>(Map.of("a", "1"));

        StaticDefault() {
            labels = DEFAULTS;
        }
    }

    static class Collaborator {

        final Map<String, String> labels = new HashMap<>(Map.of("a", "1"));
    }

    @Import(Collaborator.class)
    @ConfigurationProperties("p")
    static class Delegating extends Labels {

        @Autowired
        Collaborator collaborator;

        @Override
        Map<String, String> getLabels() {
            return collaborator.labels;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {MapOfTheConfiguration.class, StaticDefault.class, Delegating.class})
    void sharedObjectIsNeverModified(Class<?> source, CapturedOutput output) {
        App app = start(application(source, LabelsClient.class), IMPORT, PREFIXES);
        Labels earlier = app.bean(LabelsClient.class).live().get();

        app.bean(SyncConfig.class).dryRun(app.change("default", "p.labels.a=dry"));
        assertThatThrownBy(() -> app.set("p.labels.b=refused", "pool.max-connections=many"))
                .hasMessageStartingWith("pool.max-connections");
        app.set("p.labels.c=stored");

        assertThat(List.of(earlier, app.bean(Labels.class)))
                .allSatisfy(labels -> assertThat(labels.getLabels()).isEqualTo(Map.of("a", "1")));
        assertThat(output).contains("keeps its values until a restart");
    }

    @ConfigurationProperties("p")
    static class Publishing extends Labels {

        static final List<String> SEEN = new CopyOnWriteArrayList<>();

        @PostConstruct
        void publish() {
            SEEN.addAll(labels.values());
        }
    }

    @Test
    void callbackSeesOnlyStoredValues() {
        App app = start(application(Publishing.class, LabelsClient.class), IMPORT, PREFIXES);

        app.bean(SyncConfig.class).dryRun(app.change("default", "p.labels.a=dry"));
        app.set("p.labels.a=stored");

        assertThat(Publishing.SEEN).containsOnly("1", "stored");
    }

    static class Server {

        @NotBlank
        String host = "";

        void setHost(String host) {
            this.host = host;
        }

        void setPort(int port) {}
    }

    @Validated
    static class Cluster {

        final List<@Valid Server> servers = new ArrayList<>();
        int size;
        int max = 10;

        List<Server> getServers() {
            return servers;
        }

        void setSize(int size) {
            if (size < 0) {
                throw new IllegalArgumentException("negative");
            }
            this.size = size;
        }

        @AssertTrue
        boolean isSmall() {
            return size <= max;
        }
    }

    static class ClusterConfiguration {

        @Bean
        @ConfigurationProperties("p")
        Cluster cluster() {
            Cluster cluster = new Cluster();
            cluster.max = 15;
            return cluster;
        }
    }

    @ConfigurationProperties("p")
    static class InitializedCluster extends Cluster {

        @PostConstruct
        void initialize() {}
    }

    @Test
    void wholeObjectIsValidated() {
        for (App app : List.of(
                start(application(ClusterConfiguration.class), IMPORT),
                start(application(InitializedCluster.class), IMPORT, PREFIXES))) {
            assertThatThrownBy(() -> app.set("p.servers[0].port=8")).hasMessageStartingWith("p.servers[0].host");
            assertThatThrownBy(() -> app.set("p.size=20")).hasMessageStartingWith("p.small");
            assertThatThrownBy(() -> app.set("p.size=-1")).hasMessageStartingWith("p");

            app.set("p.servers[0].host=a", "p.size=" + app.bean(Cluster.class).max);

            assertThat(app.bean(Cluster.class).servers).isEmpty();
        }
    }

    @Test
    void prefixThatCannotBeValidatedCompletelyMustBeListed() {
        App app = start(application(InitializedCluster.class), IMPORT);

        assertThatThrownBy(() -> app.set("p.size=1")).hasMessageContainingAll("'p.size'", "sync.config.prefixes");

        ConfigSnapshot before = app.status().active();
        ConfigDocument forced =
                app.write(app.change("default", "p.size=1").force()).document();
        PropertiesBinder binder = app.bean(StartupValidator.class).binder();
        ChangeHints hints = new ChangeHints(
                BindingPolicy.of(List.of(), app.bean(ConfigImport.class).sources(), binder),
                app.bean(LiveEnvironment.class),
                false);
        assertThat(hints.warnings(before, forced, List.of()))
                .singleElement()
                .asString()
                .startsWith("'p' cannot be validated");
    }
}
