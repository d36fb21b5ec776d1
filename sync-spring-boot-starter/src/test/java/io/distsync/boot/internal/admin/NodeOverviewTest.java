package io.distsync.boot.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeOverviewTest {

    @Test
    void releaseIsKnownWithoutAManifest() {
        assertThat(NodeOverview.release()).matches("\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");
    }
}
