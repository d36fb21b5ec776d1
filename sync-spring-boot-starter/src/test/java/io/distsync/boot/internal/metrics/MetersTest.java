package io.distsync.boot.internal.metrics;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo.Broadcast;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.RecordedApi;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.distsync.boot.autoconfigure.observation.SyncObservation;
import io.distsync.boot.docs.ReferencePages;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.docs.Repository;
import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests that the documented meters match the registered meters. */
class MetersTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final ControllableBackend backend = new ControllableBackend();

    @Test
    void everyMeterIsDocumented() {
        List<DocumentedMeter> serviceFirst = RecordedApi.constants(SyncMeter.class, DocumentedMeter.class)
                .sorted(Comparator.comparing(meter -> !(meter instanceof SyncMeter)))
                .toList();

        Repository.compare("docs/reference/meters.md", "meters", ReferencePages.meters(serviceFirst));
    }

    @Test
    void everyObservationIsDocumented() {
        StringBuilder table = new StringBuilder("| observation | span | tags of its timer | on the span only |\n");
        table.append("|---|---|---|---|\n");
        for (SyncObservation observation : SyncObservation.values()) {
            table.append("| `%s` | `%s` | %s | %s |%n"
                    .formatted(
                            observation.getName(),
                            observation.getContextualName(),
                            names(observation.getLowCardinalityKeyNames()),
                            names(observation.getHighCardinalityKeyNames())));
        }
        Repository.compare("docs/reference/meters.md", "observations", table.toString());
    }

    @Test
    void registeredMetersMatchDocumentation() {
        backend.broadcast(new Broadcast("kafka", null, 0, null));
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncElectionAutoConfiguration.class,
                        SyncMetricsAutoConfiguration.class))
                .withBean(MeterRegistry.class, () -> meters)
                .withBean(SyncBackend.class, () -> backend)
                .withBean(Importer.class)
                .run(context -> {
                    context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(meters));
                    context.getBean(SyncService.class).send(AppState.class, new AppState(1, ""));
                    context.getBean(SyncRegistry.class).instances("orders");
                    eventually().until(() -> meters.find("sync.leader.changes").counter() != null);

                    DocumentedMeters.assertRegistered(meters, SyncMeter.values());
                    assertThat(meters.getMeters())
                            .extracting(it -> it.getId().getName())
                            .isSubsetOf(Arrays.stream(SyncMeter.values())
                                    .map(SyncMeter::getName)
                                    .toList());
                });
    }

    @Test
    void tagRejectsUnknownValue() {
        assertThat(SyncTag.UPDATE_OUTCOME.of("applied")).isEqualTo(Tag.of("outcome", "applied"));
        assertThat(SyncTag.TOPIC.of("anything")).isEqualTo(Tag.of("topic", "anything"));
        assertThatThrownBy(() -> SyncTag.UPDATE_OUTCOME.of("lost"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("outcome must be one of [applied, not_applied, unknown], not lost");
    }

    private static String names(KeyName... keys) {
        return Arrays.stream(keys).map(key -> "`" + key.asString() + "`").collect(Collectors.joining(", "));
    }

    static class Importer {

        @LeaderOnly("importer")
        void run() {}
    }
}
