package io.distsync.backup;

import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("K18: with consent, a restore replaces the bookkeeping of stopped nodes, but no data")
class BookkeepingTest extends BackupTestBase {

    private static final String JOBS = "sync.jobs:default";

    @BeforeEach
    void loseTheStoreUnderIdleNodes() throws IOException {
        from.write("state", put("", "1"));
        from.write("offsets", put("a", "4"));
        from.write(JOBS, put("a", "1"), put("b", "2"));
        from.fence(JOBS, "a", new Version(5, 1, 0));
        backUp(source);
        to.write(JOBS, put("b", "3"), put("c", "3"));
        to.fence(JOBS, "a", new Version(7, 1, 0));
        to.fence("offsets", "shard", new Version(7, 1, 0));
        to.write("projection:later", put("a", "0"));
    }

    private RestoreOutcome replace(SyncBackend backend) throws IOException {
        return backups(backend).restoreReplacingBookkeeping(file, RestoreOptions.defaults());
    }

    private void assertReplaced() {
        assertThat(values(JOBS)).containsExactly("a=1", "b=2");
        assertThat(values("offsets")).containsExactly("a=4");
        assertThat(values("projection:later")).isEmpty();
        assertThat(to.head("state")).isEqualTo(from.head("state"));
        assertThat(to.fence(JOBS, "a", new Version(6, 1, 0))).isFalse();
    }

    private void assertRefused(ThrowingCallable restore, String reason) {
        Map<String, List<Object>> before = to.contents();
        assertThatThrownBy(restore).isInstanceOf(RejectedException.class).hasMessageContaining(reason);
        assertThat(to.contents()).isEqualTo(before);
        assertThat(backups(target).restoreState()).isEqualTo(RestoreState.NONE);
    }

    @Test
    void theRestoreNeedsConsentAndWaitsForKilledNodes() throws IOException {
        to.write("sync.nodes", DirectStore.leased("a", Duration.ofSeconds(30)));
        assertRefused(() -> restore(target), "sync.restore.replace-bookkeeping=true");

        assertThat(replace(target)).isEqualTo(RestoreOutcome.IMPORTED);

        assertReplaced();
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "other", "counter:orders", "events:sales", "config:shop"})
    void dataIsNeverReplaced(String topic) {
        to.write(topic, put("", "7"));

        assertRefused(() -> replace(target), "'" + topic + "'");
    }

    @Test
    void aRunningNodePreventsTheRestore() {
        to.write("sync.nodes", DirectStore.leased("a", Duration.ofHours(1)));

        assertRefused(() -> replace(target), "stop all nodes");
    }

    @Test
    void anyNodeContinuesAnInterruptedReplacement() throws IOException {
        SyncBackend dying = InterceptedBackend.before(target, "commit", JOBS, earlier -> {
            if (earlier == 1) {
                throw new IllegalStateException("killed");
            }
        });
        assertThatThrownBy(() -> replace(dying)).isInstanceOf(OutcomeUnknownException.class);

        restore(target);

        assertReplaced();
    }
}
