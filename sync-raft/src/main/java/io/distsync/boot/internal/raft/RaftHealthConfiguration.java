package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftSyncBackend;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the health indicator {@code syncRaft}, which belongs in the readiness group. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnSingleCandidate(RaftSyncBackend.class)
@ConditionalOnEnabledHealthIndicator("sync")
public class RaftHealthConfiguration {

    /**
     * A rolling restart must wait until the member has caught up. The member then stays ready without a majority,
     * because an orchestrator stops the rollout while members are not ready, including a rollout that repairs them.
     */
    @Bean
    @ConditionalOnMissingBean(name = {"syncRaftHealthIndicator", "syncRaftHealthContributor"})
    HealthIndicator syncRaftHealthContributor(RaftSyncBackend backend) {
        return () -> backend.status().ready()
                ? Health.up().build()
                : Health.outOfService()
                        .withDetail("reason", "The member has not caught up since it started")
                        .build();
    }
}
