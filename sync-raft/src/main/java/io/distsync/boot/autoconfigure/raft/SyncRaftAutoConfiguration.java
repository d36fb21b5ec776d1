package io.distsync.boot.autoconfigure.raft;

import io.distsync.admin.ResourceKind;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.boot.internal.raft.RaftEndpointConfiguration;
import io.distsync.boot.internal.raft.RaftHealthConfiguration;
import io.distsync.boot.internal.raft.RaftMetricsConfiguration;
import io.distsync.boot.internal.raft.RaftStatusSection;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * Auto-configuration for the health, the meters, the inventory and the endpoint of a Raft member. It also covers a {@link
 * RaftSyncBackend} that the application defines.
 */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnClass(value = SyncProperties.class, name = "org.apache.ratis.server.RaftServer")
@ConditionalOnFlag(value = "sync.enabled", matchIfMissing = true)
@Import({RaftHealthConfiguration.class, RaftMetricsConfiguration.class, RaftEndpointConfiguration.class})
public final class SyncRaftAutoConfiguration {

    @Bean
    @ConditionalOnSingleCandidate(RaftSyncBackend.class)
    @RegisterReflectionForBinding(RaftStatus.class)
    RaftStatusSection syncRaftStatusSection(RaftSyncBackend backend) {
        return new RaftStatusSection(backend::status);
    }

    @Bean
    @Lazy
    @ConditionalOnSingleCandidate(RaftSyncBackend.class)
    ResourceKind syncRaftInventory(RaftSyncBackend backend, SyncProperties sync) {
        return backend.inventory(sync.timeout());
    }
}
