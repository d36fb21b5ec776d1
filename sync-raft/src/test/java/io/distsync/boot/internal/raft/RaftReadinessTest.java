package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@ServerTest
class RaftReadinessTest {

    @Test
    @DisplayName("F80: a Raft member without a majority starts, but is not ready")
    void raftWithoutMajority(@TempDir Path directory) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(DenyList.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "sync.mode=raft",
                        "sync.raft.name=a",
                        "sync.raft.directory=" + directory,
                        "sync.raft.members=a=localhost:" + Ports.free() + ",b=localhost:" + Ports.free(),
                        "sync.lifecycle.load-wait=0s",
                        "sync.lifecycle.load-stall-timeout=1d")
                .run()) {
            assertThat(context.getBean(ApplicationAvailability.class).getReadinessState())
                    .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            assertThat(context.getBean(SyncService.class).status().notCurrent()).hasSize(1);
        }
    }

    @SyncTopic("tokens")
    record Token(String reason) {}

    @ImportAutoConfiguration({
        ApplicationAvailabilityAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncListenerAutoConfiguration.class
    })
    static class DenyList {

        @SyncListener
        void changed(String key, @Nullable Token token) {}
    }
}
