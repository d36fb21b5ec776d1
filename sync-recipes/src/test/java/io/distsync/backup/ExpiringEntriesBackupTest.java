package io.distsync.backup;

import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.key;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;
import static io.distsync.backup.DirectStore.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ExpiringEntriesBackupTest extends BackupTestBase {

    private static Mutation expiring(String key, int minutes) {
        return Mutation.put(key, text("1"), LeaseRule.fixed(Duration.ofMinutes(minutes)));
    }

    @Test
    @DisplayName("K3: an entry with a time to live ends at its original time")
    void timeToLiveEndsAtItsOriginalTime() throws IOException {
        from.write("offers", expiring("ended", 15), expiring("valid", 60));
        time.advance(Duration.ofMinutes(10));
        backUp(source);
        time.advance(Duration.ofMinutes(10));

        restore(target);

        time.advance(Duration.ofMillis(1));
        assertThat(to.entries("offers")).extracting(Entry::key).containsExactly("valid");
        time.advance(Duration.ofMinutes(40).minusMillis(2));
        assertThat(to.entries("offers")).hasSize(1).isEqualTo(from.entries("offers"));
        time.advance(Duration.ofMillis(1));
        assertThat(to.entries("offers")).isEmpty();
    }

    @Test
    @DisplayName("S58: expire gives a restored entry its whole time to live")
    void restoredEntryIsNotRenewedWithItsRemainingTime() throws IOException {
        Duration idle = Duration.ofMinutes(60);
        from.write("sessions", Mutation.put("ada", text("1"), LeaseChoice.timeToLive(idle)));
        time.advance(Duration.ofMinutes(50));
        backUp(source);
        restore(target);

        try (SyncService service = SyncService.using(target)) {
            SyncMap<String> sessions = service.map(Topic.of("sessions", String.class));
            assertThat(sessions.expire("ada", idle)).isTrue();
            assertThat(sessions.timeToLive("ada")).contains(idle);
        }
    }

    @Test
    @DisplayName("K3: a receipt keeps the time that it had left at the backup")
    void receiptKeepsItsRemainingTime() throws IOException {
        from.write("events:orders", leased("receipt", Duration.ofMinutes(60)), expiring("joined", 60));
        time.advance(Duration.ofMinutes(10));
        assertThat(backUp(source).longestLease()).isZero();
        time.advance(Duration.ofDays(1));

        restore(target);

        time.advance(Duration.ofMinutes(50).minusMillis(1));
        assertThat(to.entries("events:orders")).hasSize(2);
        time.advance(Duration.ofMillis(1));
        assertThat(to.entries("events:orders")).isEmpty();
    }

    @Test
    void entriesMayExpireDuringTheRestore() throws IOException {
        for (int i = 0; i < 2_100; i++) {
            from.write("offers", PERMANENT, List.of(expiring(key(i), i % 2 == 0 ? 1 : 60)));
        }
        backUp(source);
        time.advance(Duration.ofMinutes(2));
        SyncBackend slow =
                InterceptedBackend.before(target, "load", "offers", count -> time.advance(Duration.ofSeconds(1)));

        backups(slow).restore(file, RestoreOptions.defaults().withLeaseWait(Duration.ofSeconds(5)));

        assertThat(to.entries("offers")).hasSize(1_050).isEqualTo(from.entries("offers"));
    }

    @Test
    @DisplayName("K9: the change of another writer is not taken for an expiry")
    void foreignChangeIsNoExpiry() throws IOException {
        from.write("offers", expiring("a", 60), expiring("b", 60));
        backUp(source);
        SyncBackend disturbed =
                InterceptedBackend.before(target, "describe", "offers", count -> to.write("offers", put("own", "1")));

        assertThatThrownBy(() -> restore(disturbed)).hasMessageContaining("another writer");
    }

    @Test
    @DisplayName("K3: a minimum hold continues")
    void minimumHoldContinues() throws IOException {
        try (SyncService old = SyncService.using(source);
                SyncService restored = SyncService.using(target)) {
            assertThat(new MinimumHoldMarkers(old, time).begin("report", Duration.ofHours(1)))
                    .isTrue();
            backUp(source);
            restore(target);

            MinimumHoldMarkers holds = new MinimumHoldMarkers(restored, time);
            time.advance(Duration.ofMinutes(59));
            assertThat(holds.begin("report", Duration.ZERO)).isFalse();
            time.advance(Duration.ofMinutes(1));
            assertThat(holds.begin("report", Duration.ZERO)).isTrue();
        }
    }
}
