package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftSyncBackend;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the meters of the Raft member. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnSingleCandidate(RaftSyncBackend.class)
public class RaftMetricsConfiguration {

    @Bean
    MeterBinder syncRaftMeters(RaftSyncBackend backend) {
        return registry -> {
            for (RaftMeter meter : RaftMeter.values()) {
                meter.gauge(backend, member -> meter.read(member.status())).register(registry);
            }
            RaftStorageMeter.register(backend, registry);
        };
    }
}
