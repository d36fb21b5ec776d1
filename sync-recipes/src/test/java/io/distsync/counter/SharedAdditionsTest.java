package io.distsync.counter;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queues additions behind a commit whose reply is withheld, and tests the commit that they share. */
class SharedAdditionsTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final List<Commit> commits = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> firstReply = new CompletableFuture<>();
    private final CompletableFuture<Void> secondReply = new CompletableFuture<>();
    private final SyncService service = SyncService.builder(new ForwardingSyncBackend(store) {
                @Override
                public CompletionStage<CommitResult> commit(Commit commit) {
                    commits.add(commit);
                    CompletionStage<CommitResult> reply = super.commit(commit);
                    return commits.size() > 2
                            ? reply
                            : (commits.size() == 1 ? firstReply : secondReply).thenCompose(released -> reply);
                }
            })
            .timeout(CALL_TIMEOUT)
            .build();
    private final SyncCounters counters = SyncCounters.using(service);
    private final SyncCounter counter = counters.counter("x");

    @AfterEach
    void close() {
        counters.close();
        service.close();
        store.close();
    }

    @Test
    void fiftyAdditionsNeedOneCommitAndAListenerReceivesEverySum() {
        List<Long> received = new CopyOnWriteArrayList<>();
        service.map(Topic.of("counter:x", Long.class))
                .follow(
                        Scope.log(),
                        Version.ABSENT,
                        changes -> changes.forEach(
                                change -> received.add(change.versioned().value())));
        List<CompletableFuture<Long>> sums = increments(51);

        release();

        assertThat(sums)
                .map(CompletableFuture::join)
                .isEqualTo(LongStream.rangeClosed(1, 51).boxed().toList());
        assertThat(commits).map(commit -> commit.mutations().size()).containsExactly(1, 50);
        eventually()
                .until(() ->
                        received.equals(LongStream.rangeClosed(1, 51).boxed().toList()));
    }

    @Test
    void aLostReplyCountsEachAdditionOnce() {
        List<CompletableFuture<Long>> sums = increments(4);
        secondReply.completeExceptionally(new OutcomeUnknownException("lost"));

        release();

        assertThat(sums).map(CompletableFuture::join).containsExactly(1L, 2L, 3L, 4L);
        assertThat(counter.get()).isEqualTo(4);
    }

    @Test
    void aCancellationAffectsOnlyItsCaller() {
        List<CompletableFuture<Long>> sums = increments(5);

        assertThat(sums.get(1).cancel(false)).isTrue();
        firstReply.complete(null);
        eventually().until(() -> commits.size() == 2);
        assertThat(sums.get(3).cancel(false)).isFalse();
        release();

        assertThat(sums.get(2).join()).isEqualTo(2);
        assertThatThrownBy(sums.get(3)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(sums.get(4).join()).isEqualTo(4);
    }

    @Test
    void anEntryThatIsNoNumberRejectsEachAddition() {
        try (SyncService other = SyncService.using(store)) {
            other.send(Topic.of("counter:x", String.class), "text");
        }
        List<CompletableFuture<Long>> sums = increments(4);

        release();

        sums.forEach(sum -> assertThatThrownBy(sum::join).hasCauseInstanceOf(RejectedException.class));
    }

    @Test
    void anotherWriteKeepsItsPlaceAmongAdditions() {
        increments(3);
        var unused = service.sendAsync(Topic.of("counter:x", Long.class), 100L);
        List<CompletableFuture<Long>> later = increments(2);

        release();

        assertThat(later).map(CompletableFuture::join).containsExactly(101L, 102L);
    }

    private List<CompletableFuture<Long>> increments(int count) {
        return Stream.generate(() -> counter.addAsync(1)).limit(count).toList();
    }

    private void release() {
        secondReply.complete(null);
        firstReply.complete(null);
    }
}
