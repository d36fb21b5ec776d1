package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.TopicOptions;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests which calls reach a subclass. The conformance suite tests the remaining argument checks. */
class AbstractSyncBackendTest {

    private static final RequestId REQUEST = new RequestId(1, 1);

    private final List<String> calls = new ArrayList<>();
    private final RejectingBackend backend = new RejectingBackend(BackendInfo.of("test"));

    @Test
    @SuppressWarnings("NullAway") // simulates a caller without null checks
    void nullInsideAnArgumentDoesNotReachTheSubclass() {
        TopicOptions options = TopicOptions.defaults();
        for (Commit commit : List.of(
                new Commit("t", null, Version.ABSENT, List.of(), List.of(), Selection.none(), options),
                new Commit("t", REQUEST, null, List.of(), List.of(), Selection.none(), options),
                new Commit("t", REQUEST, Version.ABSENT, List.of(), List.of(), null, options),
                new Commit("t", REQUEST, Version.ABSENT, List.of(), List.of(), Selection.none(), null))) {
            assertThatNullPointerException().isThrownBy(() -> backend.commit(commit));
        }
        assertThatNullPointerException().isThrownBy(() -> backend.keepAlive(List.of(new Lease("t", null, "id"))));
        assertThatNullPointerException().isThrownBy(() -> backend.keepAlive(List.of(new Lease("t", "a", null))));

        assertThat(calls).isEmpty();
    }

    @Test
    void onlyABackendThatSerializesEncodesAPayloadToMeasureIt() {
        Payload payload = Payload.ofInteger(1_000);
        Commit commit = Commit.of("t", REQUEST, Version.ABSENT, List.of(), List.of(Mutation.put("a", payload)));

        new RejectingBackend(new BackendInfo("objects", false, 3, null, Map.of())).commit(commit);

        assertThat(payload.knownSize()).isEqualTo(-1);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new RejectingBackend(new BackendInfo("bytes", true, 3, null, Map.of())).commit(commit));
        assertThat(calls).containsExactly("commit");
    }

    @Test
    void exceptionOfTheSubclassFailsTheStage() {
        assertEveryOperationFailsWith(RejectedException.class);

        assertThat(calls).containsExactly("read", "commit", "history", "keepAlive");
    }

    @Test
    void closedBackendCallsItsSubclassNoMore() {
        backend.close();
        backend.close();

        assertEveryOperationFailsWith(ServiceClosedException.class);
        assertThatThrownBy(this::follow).isInstanceOf(ServiceClosedException.class);
        assertThat(calls).containsExactly("close");
    }

    @Test
    void backendWithoutAClockReportsNoneUntilItIsClosed() {
        assertThat(backend.readClock()).isCompletedWithValue(Optional.empty());

        backend.close();

        assertThatThrownBy(backend.readClock().toCompletableFuture()::join)
                .hasCauseInstanceOf(ServiceClosedException.class);
    }

    @Test
    void subscriptionIsDetachedOnce() {
        Subscription subscription = follow();

        subscription.close();
        subscription.close();

        assertThat(calls).containsExactly("attach", "detach");
    }

    private Subscription follow() {
        return backend.follow("t", Version.ABSENT, Scope.entries(), new RecordingListener());
    }

    private void assertEveryOperationFailsWith(Class<? extends Exception> type) {
        List<CompletionStage<?>> stages = List.of(
                backend.read("t", Selection.none()),
                backend.commit(Commit.of("t", REQUEST, Version.ABSENT, List.of(), List.of())),
                backend.history("t", Version.ABSENT, 1),
                backend.keepAlive(List.of()));
        for (CompletionStage<?> stage : stages) {
            assertThatThrownBy(stage.toCompletableFuture()::join).hasCauseInstanceOf(type);
        }
    }

    private final class RejectingBackend extends AbstractSyncBackend {

        RejectingBackend(BackendInfo info) {
            super(info, new VirtualTime());
        }

        @Override
        protected CompletionStage<Page> doRead(String topic, Selection selection) {
            throw reject("read");
        }

        @Override
        protected CompletionStage<CommitResult> doCommit(Commit commit) {
            throw reject("commit");
        }

        @Override
        protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
            throw reject("history");
        }

        @Override
        protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
            throw reject("keepAlive");
        }

        @Override
        protected Runnable attach(String topic, Scope scope, Follower follower) {
            calls.add("attach");
            return () -> calls.add("detach");
        }

        @Override
        protected void doClose() {
            calls.add("close");
        }

        private RejectedException reject(String call) {
            calls.add(call);
            return new RejectedException(call);
        }
    }
}
