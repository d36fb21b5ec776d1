package io.distsync.internal.recipe.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.CommitOutcome.Committed;
import io.distsync.CommitOutcome.Conflict;
import io.distsync.CommitOutcome.Written;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.recipe.lease.LeasedEntry.Write;
import io.distsync.lease.LossReason;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a leased entry and its committer. Each test advances the clock and runs the mailbox itself. */
@Timeout(60)
class LeasedEntryTest {

    private static final Duration TTL = Duration.ofSeconds(100);
    private static final Duration VALIDITY = Duration.ofSeconds(99);

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    private final SyncService service = SyncService.using(store);
    private final SyncMap<String> map = service.map(Topic.of("topic", String.class));
    private final LeaseKeeper keeper = new LeaseKeeper(time, time);
    private final BlockingQueue<Runnable> mailbox = new LinkedBlockingQueue<>();
    private final LeasedEntry.Context<String> context = new LeasedEntry.Context<>(map, keeper, mailbox::add);
    private final EntryCommitter<String> committer = new EntryCommitter<>(context);
    private final List<LossReason> losses = new ArrayList<>();
    private final List<Object> results = new ArrayList<>();
    private final LeasedEntry<String> entry = context.entry("key", TTL, losses::add);

    @AfterEach
    void close() {
        keeper.close();
        service.close();
        store.close();
    }

    private Written<String> send(Write<String> write) {
        return ((Committed<String>) map.commit(write::addTo)).written().get(0);
    }

    private boolean apply(Write<String> write) {
        return write.applied(send(write), time.nanos());
    }

    private void runNextTask() throws InterruptedException {
        mailbox.take().run();
    }

    @Test
    void leaseCountsFromTheSendTime() throws Exception {
        committer.commit(commit -> {}, List.of(entry.put("a")), results::add, results::add);
        time.advance(Duration.ofSeconds(4));
        assertThat(entry.isValid()).isFalse();
        assertThat(entry.remaining()).isZero();

        runNextTask();

        assertThat(entry.isValid()).isTrue();
        assertThat(entry.remaining()).isEqualTo(VALIDITY.minusSeconds(4));
    }

    @Test
    void putRestartsTheLeaseInTheStoreAndInTheProcess() {
        apply(entry.put("a"));
        time.advance(Duration.ofSeconds(20));
        apply(entry.put("b"));
        assertThat(entry.remaining()).isEqualTo(VALIDITY);

        assertThat(entry.release()).isTrue();
        time.advance(VALIDITY);
        assertThat(map.get("key")).isPresent();
        time.advance(Duration.ofSeconds(2));
        assertThat(map.get("key")).isEmpty();
        assertThat(mailbox).isEmpty();
    }

    @Test
    void sequentialEntryKeepsTheKeyThatTheStoreAssigned() {
        LeasedEntry<String> sequential = context.sequentialEntry("q/", TTL, losses::add);
        apply(sequential.put("a"));
        String key = sequential.key();
        apply(sequential.put("b"));

        assertThat(key).matches("q/\\d+");
        assertThat(map.get(key).orElseThrow().value()).isEqualTo("b");
        assertThat(sequential.renewNow(null).join()).isTrue();
    }

    @Test
    void allowsOneWriteAtATime() {
        Write<String> first = entry.put("a");
        assertThatIllegalStateException().isThrownBy(entry::delete);
        first.failed();
        Write<String> second = entry.put("b");

        assertThat(apply(first)).as("a second result of the first write").isFalse();
        assertThat(apply(second)).isTrue();
    }

    @Test
    void replyAfterReleaseRecordsTheVersionButStartsNoRenewals() {
        Write<String> write = entry.put("a");
        assertThat(entry.release()).isFalse();

        assertThat(apply(write)).isFalse();

        assertThat(entry.isValid()).isFalse();
        assertThat(entry.version()).isEqualTo(map.get("key").orElseThrow().version());
        apply(entry.delete());
        assertThat(map.get("key")).isEmpty();
    }

    @Test
    void lostEntryNotifiesOnceAndCanStartOver() throws Exception {
        apply(entry.put("a"));
        map.remove("key");
        time.advance(TTL.dividedBy(3));
        runNextTask();
        entry.lose(LossReason.MAXIMUM_HOLD);

        assertThat(losses).containsExactly(LossReason.GONE);
        assertThat(mailbox).isEmpty();
        assertThat(entry.isValid()).isFalse();
        apply(entry.put("b"));
        assertThat(entry.isValid()).isTrue();
    }

    @Test
    void lossOfAnEarlierLeaseIsDropped() throws Exception {
        apply(entry.put("a"));
        entry.lose(LossReason.GONE);
        apply(entry.put("b"));

        runNextTask();

        assertThat(losses).isEmpty();
    }

    @Test
    void lossBeforeReleaseIsStillDelivered() throws Exception {
        apply(entry.put("a"));
        entry.lose(LossReason.GONE);
        assertThat(entry.release()).isFalse();

        runNextTask();

        assertThat(losses).containsExactly(LossReason.GONE);
    }

    @Test
    void deleteEndsTheLeaseBeforeItIsSent() {
        apply(entry.put("a"));

        entry.delete().failed();

        assertThat(entry.isValid()).isFalse();
        assertThat(apply(entry.put("b"))).isTrue();
    }

    @Test
    void entriesShareACommitWithOtherMutations() throws Exception {
        LeasedEntry<String> other = context.entry("other", TTL, losses::add);
        committer.commit(
                commit -> commit.put("plain", ""), List.of(entry.put("a"), other.put("b")), results::add, results::add);
        assertThatIllegalStateException()
                .isThrownBy(() -> committer.commit(commit -> {}, List.of(), results::add, results::add));

        runNextTask();

        assertThat(committer.isInFlight()).isFalse();
        assertThat(entry.version()).isEqualTo(map.get("key").orElseThrow().version());
        assertThat(other.version()).isEqualTo(map.get("other").orElseThrow().version());
    }

    @Test
    void conflictAndFailureLeaveTheRunningLeaseValid() throws Exception {
        apply(entry.put("a"));

        committer.commit(commit -> commit.expectAbsent("key"), List.of(entry.put("b")), results::add, results::add);
        runNextTask();
        map.close();
        committer.commit(commit -> {}, List.of(entry.put("c")), results::add, results::add);
        runNextTask();

        assertThat(results).hasExactlyElementsOfTypes(Conflict.class, ServiceClosedException.class);
        assertThat(entry.isValid()).isTrue();
    }
}
