package io.distsync.boot.internal.endpoint;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import org.mockito.Mockito;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

class RaftEndpointAccessTest extends EndpointAccessConformance {

    RaftEndpointAccessTest() {
        super("syncraft", 1);
    }

    @Override
    WebApplicationContextRunner withEndpoint(WebApplicationContextRunner application) {
        return application
                .withConfiguration(AutoConfigurations.of(SyncRaftAutoConfiguration.class))
                .withBean(RaftSyncBackend.class, RaftEndpointAccessTest::member);
    }

    private static RaftSyncBackend member() {
        RaftSyncBackend member = Mockito.mock(RaftSyncBackend.class);
        Mockito.when(member.info()).thenReturn(BackendInfo.of("raft"));
        return member;
    }
}
