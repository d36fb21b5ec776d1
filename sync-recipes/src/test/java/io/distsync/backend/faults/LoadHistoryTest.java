package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Versioned;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.faults.Load.Attempt;
import io.distsync.backend.faults.Load.Hold;
import io.distsync.backend.faults.Load.Outcome;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Shows that the operations suite notices each kind of violation. */
class LoadHistoryTest {

    private static final Versioned<Ledger> FIRST = state(1, 1, Ledger.EMPTY.plus("a", "first"));
    private static final Versioned<Ledger> SECOND = state(1, 2, FIRST.value().plus("a", "second"));
    private static final Versioned<Ledger> AFTER_RESTORE =
            state(2, 2, FIRST.value().plus("a", "later"));

    private final LoadHistory history = new LoadHistory();

    @Test
    void acknowledgedWriteMustBeInTheLog() {
        write(FIRST, 10);
        write(SECOND, 20);

        assertThat(violations(FIRST, SECOND)).isEmpty();
        assertThat(violations(FIRST)).containsExactly("ACKNOWLEDGED_IS_KEPT");
    }

    @Test
    void writeMustNotBeAppliedTwice() {
        write(FIRST, 10);

        assertThat(violations(FIRST, state(1, 2, FIRST.value().plus("a", "first"))))
                .contains("APPLIED_ONCE");
    }

    @Test
    void refusedWriteMustNotBeInTheLog() {
        history.add(new Attempt("first", "a", true, 10, 11, Outcome.NOT_APPLIED, null));

        assertThat(violations(FIRST)).containsExactly("NOT_APPLIED_IS_NOT_APPLIED");
    }

    @Test
    void openWriteOfAKilledNodeMayBeAppliedOrNot() {
        history.add(new Attempt("first", "a", true, 10, Long.MAX_VALUE, Outcome.OPEN, null));

        assertThat(violations(FIRST)).isEmpty();
        assertThat(violations()).isEmpty();
    }

    @Test
    void readMustNotBeStale() {
        write(FIRST, 10);
        write(SECOND, 20);
        history.add(new Attempt("read", "b", false, 30, 31, Outcome.ANSWERED, FIRST));

        assertThat(violations(FIRST, SECOND)).containsExactly("LINEARIZABLE");
    }

    @Test
    void readDuringARestoreMustNotFindTheTopicAbsent() {
        write(FIRST, 10);
        history.add(new Attempt(
                "read", "b", false, 30, 31, Outcome.ANSWERED, new Versioned<>(Ledger.EMPTY, Version.ABSENT, false)));
        history.permitLoss(15, 40);

        assertThat(violations(FIRST)).containsExactly("BACKUP_IS_KEPT");
    }

    @Test
    void restoreMayLoseTheWritesSinceTheBackup() {
        write(FIRST, 10);
        write(SECOND, 20);
        history.permitLoss(15, 25);
        write(AFTER_RESTORE, 30);

        assertThat(violations(FIRST, AFTER_RESTORE)).isEmpty();
        assertThat(violations(FIRST)).as("a write after the restore").containsExactly("ACKNOWLEDGED_IS_KEPT");
    }

    @Test
    void restoreMustKeepTheWritesBeforeTheBackup() {
        write(FIRST, 10);
        history.permitLoss(15, 25);

        assertThat(violations()).containsExactly("ACKNOWLEDGED_IS_KEPT");
    }

    @Test
    void restoreMustNotReuseAVersion() {
        Versioned<Ledger> reused = state(1, 2, AFTER_RESTORE.value());
        write(FIRST, 10);
        write(SECOND, 20);
        history.permitLoss(15, 25);
        write(reused, 30);

        assertThat(violations(FIRST, reused)).containsExactly("VERSIONS_NAME_ONE_CONTENT");
    }

    @Test
    void holdsMustNotOverlap() {
        history.add(new Hold("b", SECOND.version(), 19, 30));
        history.add(new Hold("a", FIRST.version(), 10, 20));

        assertThat(violations()).containsExactly("ONE_HOLDER");
    }

    @Test
    void tokenMustNotRepeatEvenAfterARestore() {
        history.add(new Hold("a", SECOND.version(), 10, 20));
        history.permitLoss(5, 25);
        history.add(new Hold("b", SECOND.version(), 30, 40));

        assertThat(violations()).containsExactly("TOKENS_GROW");
    }

    @Test
    void noCallMayFail() {
        history.addProblem("a call failed");

        assertThat(violations()).containsExactly("NOTHING_FAILS");
    }

    private void write(Versioned<Ledger> result, long time) {
        history.add(new Attempt(result.value().writeId(), "a", true, time, time + 1, Outcome.ANSWERED, result));
    }

    @SafeVarargs
    private Set<String> violations(Versioned<Ledger>... log) {
        List<LoggedChange> changes = new ArrayList<>();
        for (Versioned<Ledger> state : log) {
            changes.add(new LoggedChange(state.version(), state.value()));
        }
        return history.violations(changes).keySet();
    }

    private static Versioned<Ledger> state(long epoch, long revision, Ledger ledger) {
        return new Versioned<>(ledger, new Version(epoch, revision, 0), true);
    }
}
