package io.distsync.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.registry.RegistrationState.Next;
import io.distsync.version.Version;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegistrationStateTest {

    private static final Version V1 = new Version(1, 1, 11);
    private static final Version V2 = new Version(1, 2, 12);
    private static final RegistrationState REGISTERED = RegistrationState.NEW.written(V1);
    private static final RegistrationState CLOSED = REGISTERED.closed();
    private static final RegistrationState REPLACED = REGISTERED.foundOtherEntry(V2);

    private static void assertState(
            RegistrationState state, RegistrationStatus status, @Nullable Version expected, Next next) {
        assertThat(state).isEqualTo(new RegistrationState(status, expected, next));
    }

    @Test
    void firstWriteReplacesAnyEntry() {
        assertThat(RegistrationState.NEW.expected()).isNull();
        assertThat(RegistrationState.NEW.next()).isEqualTo(Next.WRITE);
        assertState(REGISTERED, RegistrationStatus.REGISTERED, V1, Next.IDLE);
    }

    @Test
    void failedFirstWriteIsRetriedUnchanged() {
        RegistrationState waiting = RegistrationState.NEW.writeFailed();
        assertThat(waiting.next()).isEqualTo(Next.WRITE_AFTER_BACKOFF);
        assertThat(waiting.due()).isEqualTo(RegistrationState.NEW);
    }

    @Test
    void lostEntryIsRewrittenAfterJitterWithAVersionCheck() {
        RegistrationState lost = REGISTERED.lost();
        assertState(lost, RegistrationStatus.RETRYING, V1, Next.WRITE_AFTER_JITTER);
        assertState(lost.due(), RegistrationStatus.RETRYING, V1, Next.WRITE);
    }

    @Test
    void missingEntryIsRecreatedOnlyIfStillAbsent() {
        assertState(REGISTERED.lost().due().foundNoEntry(), RegistrationStatus.RETRYING, Version.ABSENT, Next.WRITE);
    }

    @Test
    void ownEntryWithAnotherVersionIsOverwritten() {
        assertState(REGISTERED.lost().due().foundOwnEntry(V2), RegistrationStatus.RETRYING, V2, Next.WRITE);
    }

    @Test
    void newerRegistrationIsNotOverwritten() {
        assertState(REGISTERED.lost().due().foundOtherEntry(V2), RegistrationStatus.REPLACED, V1, Next.END);
        assertState(REGISTERED.changed().foundOtherEntry(V2), RegistrationStatus.REPLACED, V1, Next.END);
    }

    @Test
    void olderRegistrationIsReplacedAgain() {
        RegistrationState newer = RegistrationState.NEW.written(V2);
        assertState(newer.lost().due().foundOtherEntry(V1), RegistrationStatus.RETRYING, V1, Next.WRITE);
        assertState(newer.closed().foundOtherEntry(V1), RegistrationStatus.CLOSED, V1, Next.DELETE);
        assertThat(REGISTERED.lost().due().foundNoEntry().foundOtherEntry(V1).status())
                .isEqualTo(RegistrationStatus.REPLACED);
        assertThat(RegistrationState.NEW.closed().foundOtherEntry(V1).next()).isEqualTo(Next.END);
    }

    @Test
    void failedUpdateIsRetriedAfterBackoff() {
        RegistrationState failed = REGISTERED.changed().writeFailed();
        assertState(failed, RegistrationStatus.RETRYING, V1, Next.WRITE_AFTER_BACKOFF);
        assertState(failed.due().written(V2), RegistrationStatus.REGISTERED, V2, Next.IDLE);
    }

    @Test
    void changeIsWrittenImmediatelyUnlessAWriteIsScheduled() {
        assertState(REGISTERED.changed(), RegistrationStatus.REGISTERED, V1, Next.WRITE);
        assertThat(REGISTERED.lost().changed()).isEqualTo(REGISTERED.lost());
        assertThat(RegistrationState.NEW.writeFailed().changed()).isEqualTo(RegistrationState.NEW.writeFailed());
    }

    @Test
    void closeDeletesTheKnownVersion() {
        assertState(CLOSED, RegistrationStatus.CLOSED, V1, Next.DELETE);
        assertState(RegistrationState.NEW.closed(), RegistrationStatus.CLOSED, null, Next.DELETE);
    }

    @Test
    void entryConfirmedAfterCloseIsDeleted() {
        assertState(CLOSED.written(V2), RegistrationStatus.CLOSED, V2, Next.DELETE);
        assertState(CLOSED.foundOwnEntry(V2), RegistrationStatus.CLOSED, V2, Next.DELETE);
        assertThat(CLOSED.writeFailed().next()).isEqualTo(Next.DELETE);
    }

    @Test
    void closeEndsIfTheEntryIsMissingOrForeign() {
        assertThat(CLOSED.foundNoEntry()).isEqualTo(CLOSED.ended());
        assertThat(CLOSED.foundOtherEntry(V2)).isEqualTo(CLOSED.ended());
        assertThat(CLOSED.ended().next()).isEqualTo(Next.END);
    }

    @Test
    void finalStatesIgnoreEvents() {
        List<UnaryOperator<RegistrationState>> events = List.of(
                RegistrationState::lost, RegistrationState::changed, RegistrationState::due, RegistrationState::closed);
        for (UnaryOperator<RegistrationState> event : events) {
            assertThat(event.apply(REPLACED)).isEqualTo(REPLACED);
            assertThat(event.apply(CLOSED.ended())).isEqualTo(CLOSED.ended());
        }
    }
}
