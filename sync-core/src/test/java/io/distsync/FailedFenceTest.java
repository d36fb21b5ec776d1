package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.CommitResult;
import io.distsync.lease.FencingToken;
import org.junit.jupiter.api.Test;

class FailedFenceTest {

    @Test
    void loggedConflictShowsBothTokensAsFencingTokens() {
        FencingToken older = new FencingToken(1, 26);
        FencingToken newer = new FencingToken(1, 27);
        Check check = Check.fence("lock", older.version());

        assertThat(new CommitOutcome.Failed<>(check, null, newer.version()))
                .hasToString("Failed[check=Fence[name=lock, token=%s], current=null, fence=%s]", older, newer);
        assertThat(new CommitResult.FailedCheck(check, null, newer.version()))
                .hasToString("FailedCheck[check=Fence[name=lock, token=%s], entry=null, fence=%s]", older, newer);
    }
}
