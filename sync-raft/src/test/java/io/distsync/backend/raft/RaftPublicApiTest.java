package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.distsync.testsupport.docs.Repository;
import org.junit.jupiter.api.Test;

class RaftPublicApiTest {

    private final PublicApi api = PublicApi.ofModule(RaftSyncBackend.class);

    @Test
    void everythingRecordedIsStillThere() {
        ApiFile.of("sync-raft").verify(api);
    }

    /** A Ratis type in a signature would tie users to one version of Ratis. */
    @Test
    void noSignatureExposesRatis() {
        assertThat(Repository.read("api/sync-raft.txt"))
                .contains("RaftSyncBackend")
                .doesNotContain("org.apache.ratis");
    }
}
