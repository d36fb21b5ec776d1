package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.api.Linkage;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.Test;

/** Links the compiled module against the libraries of the oldest Spring Boot, when {@code .ci/run oldest} runs it. */
@FullBuildTest
class RaftLinkageTest {

    @Test
    void everyReferenceResolves() {
        assertThat(Linkage.problemsOf("sync-raft")).isEmpty();
    }
}
