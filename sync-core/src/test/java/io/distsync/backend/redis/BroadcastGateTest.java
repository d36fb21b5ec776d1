package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.RequestId;
import io.distsync.version.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

class BroadcastGateTest {

    private static final Version OWN = new Version(5, 20, 1);
    private static final Version OF_A_COPY = new Version(5, 20, 2);

    private final BroadcastGate gate = new BroadcastGate();

    @Test
    void announcementAdmitsOnlyItsOwnCommitOnce() {
        assertThat(gate.announce(OWN)).isNull();

        assertThat(gate.admit(commit(OF_A_COPY, Change.Cause.WRITE))).isFalse();
        assertThat(gate.admit(commit(OWN, Change.Cause.EXPIRED))).isFalse();
        assertThat(gate.admit(commit(OWN, Change.Cause.WRITE))).isTrue();
        assertThat(gate.admit(commit(OWN, Change.Cause.WRITE))).isFalse();
    }

    @Test
    void earlyCommitWaitsAFullRoundForItsAnnouncement() {
        assertThat(gate.admit(commit(OF_A_COPY, Change.Cause.WRITE))).isFalse();
        assertThat(gate.admit(commit(OWN, Change.Cause.WRITE))).isFalse();
        assertThat(gate.dropOverdue()).isNull();

        assertThat(gate.announce(OWN)).isEqualTo(commit(OWN, Change.Cause.WRITE));
        assertThat(gate.dropOverdue()).isEqualTo(OF_A_COPY);
        assertThat(gate.isHolding()).isFalse();
    }

    @Test
    void trimmedCommitIsNotForeign() {
        History gone = new History.Gone(new Version(5, 10, 3), OWN);

        assertThat(BroadcastGate.isForeign(new Version(5, 9, 4), gone)).isFalse();
        assertThat(BroadcastGate.isForeign(new Version(6, 9, 4), gone)).isTrue();
        assertThat(BroadcastGate.isForeign(OF_A_COPY, gone)).isTrue();
    }

    private static List<Change> commit(Version version, Change.Cause cause) {
        return List.of(new Change(version, 0, "a", Version.ABSENT, null, cause, RequestId.NONE, 0, 1));
    }
}
