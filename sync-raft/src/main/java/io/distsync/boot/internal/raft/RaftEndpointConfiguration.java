package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.internal.EndpointWritesConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Configures the Actuator endpoint {@code syncraft}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnSingleCandidate(RaftSyncBackend.class)
@Import(EndpointWritesConfiguration.class)
public class RaftEndpointConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    SyncRaftEndpoint syncRaftEndpoint(RaftSyncBackend backend) {
        return new SyncRaftEndpoint(backend);
    }
}
