package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class RaftBeanNameClashTest {

    @Test
    void componentWithTheNameOfTheBackendMustBeRenamed(CapturedOutput output) throws IOException {
        BeanNameClashTest.assertComponentIsRefused(
                BeanNameClashTest.application(true, WithRaft.class).properties("sync.mode=raft"),
                "syncBackend",
                output);
    }

    @ImportAutoConfiguration(SyncRaftAutoConfiguration.class)
    static class WithRaft {}
}
