package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.StatusSection.Level;
import io.distsync.boot.autoconfigure.endpoint.SyncEndpointAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class StatusSectionTest {

    private final Section caches = new Section("caches");
    private final Section shards = new Section("shards");

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncEndpointAutoConfiguration.class,
                    SyncHealthAutoConfiguration.class))
            .withPropertyValues("management.endpoints.web.exposure.include=sync")
            .withBean("caches", StatusSection.class, () -> caches)
            .withBean("shards", StatusSection.class, () -> shards);

    @Test
    void endpointHasATopLevelFieldForEachSectionInUse() {
        caches.level = Level.UP;
        runner.run(context -> {
            JsonNode json = JsonMapper.shared()
                    .valueToTree(context.getBean(SyncEndpoint.class).service(null, 2));

            assertThat(json.at("/caches").toString()).isEqualTo("[1,2]");
            assertThat(json.propertyNames()).contains("locks").doesNotContain("shards", "sections");
        });
    }

    @Test
    void healthIsTheWorstOfTheServiceAndItsSections() {
        runner.run(context -> {
            SyncHealthIndicator indicator = context.getBean(SyncHealthIndicator.class);
            assertThat(indicator.health().getDetails()).doesNotContainKeys("caches", "shards");

            shards.level = Level.UP;
            for (Level level : Level.values()) {
                caches.level = level;
                assertThat(indicator.health().getStatus().getCode()).isEqualTo(level.name());
                assertThat(indicator.health().getDetails())
                        .containsEntry("caches", Map.of("status", level.name(), "count", 3));
            }

            caches.level = Level.DEGRADED;
            context.getBean(SyncService.class).close();
            assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
        });
    }

    /** A section that is unused until it has a level. */
    private static final class Section implements StatusSection {

        private final String name;
        private @Nullable Level level;

        Section(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public @Nullable Object describe(int limit) {
            return level == null ? null : Stream.of(1, 2, 3).limit(limit).toList();
        }

        @Override
        public @Nullable Report health() {
            return level == null ? null : new Report(level, Map.of("count", 3));
        }
    }
}
