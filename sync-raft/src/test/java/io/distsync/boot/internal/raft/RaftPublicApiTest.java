package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.RecordedApi;
import io.distsync.boot.docs.ReferencePages;
import io.distsync.testsupport.docs.Repository;
import org.junit.jupiter.api.Test;

class RaftPublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        RecordedApi.verify("sync-raft", RaftSyncBackend.class);
    }

    @Test
    void everyPropertyAndMeterIsListed() {
        ReferencePages.verifyMode("raft", RaftSyncBackend.class);
    }

    /** A Ratis type in a signature would tie users to one version of Ratis. */
    @Test
    void noSignatureExposesRatis() {
        assertThat(Repository.read("api/sync-raft.txt"))
                .contains("RaftSyncBackend")
                .doesNotContain("org.apache.ratis");
    }
}
