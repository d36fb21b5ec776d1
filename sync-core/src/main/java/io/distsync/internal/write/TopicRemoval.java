package io.distsync.internal.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.CommitOutcome;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.call.Operation;
import io.distsync.internal.call.ReadOperation;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.Futures;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes a topic: deletes its entries in ordinary commits, and then {@linkplain StoreAdmin#purge purges} the empty topic
 * (ADR 0046). Each step is an operation with a timeout of its own, because a large map needs many steps.
 */
final class TopicRemoval extends Operation<Boolean> {

    /* Threads. Steps never overlap, and the future of each step publishes the fields to the next one. */

    /** The time for which the store keeps the head. A running backup would take a missing head for lost data. */
    private static final Duration IDLE = Duration.ofMinutes(10);

    private static final Duration NO_TIMEOUT = Duration.ofDays(365);
    private static final int MAX_ROUNDS = 20;

    private final TopicWrites writes;

    private Supplier<CompletableFuture<?>> next = this::requireSupport;
    private boolean begun;
    private boolean existed;
    private int rounds;

    TopicRemoval(TopicClient<?> client, TopicWrites writes) {
        super(client);
        this.writes = writes;
        client.requireOpen();
        client.requireNotHeld(List.of());
    }

    /** Runs all steps on the calling thread. */
    boolean run() {
        markBlocking();
        advance();
        return await();
    }

    CompletableFuture<Boolean> start() {
        setDeadline(client().context().time().nanos() + NO_TIMEOUT.toNanos());
        advance();
        return future();
    }

    private void advance() {
        try {
            while (!isDone()) {
                CompletableFuture<?> step = next.get();
                if (!step.isDone()) {
                    var unused = step.thenRun(this::advance).exceptionally(failure -> {
                        onFailure(Futures.unwrap(failure));
                        return null;
                    });
                    return;
                }
                step.join();
            }
        } catch (RuntimeException e) {
            onFailure(Futures.unwrap(e));
        }
    }

    /** A store that cannot purge must refuse before anything is deleted. */
    private CompletableFuture<?> requireSupport() {
        return purge(Version.ABSENT).thenRun(() -> next = this::deleteState);
    }

    /** The commit fails at once inside an update function of this topic, which the wait for the earlier writes would not. */
    private CompletableFuture<?> deleteState() {
        return markSent() ? delete(List.of("")).thenRun(() -> next = this::awaitEarlierWrites) : completedFuture(null);
    }

    private CompletableFuture<?> awaitEarlierWrites() {
        return send(writes::whenDrained).thenRun(() -> next = this::readPage);
    }

    private CompletableFuture<?> delete(List<String> keys) {
        ExplicitWrite<?> commit = ExplicitWrite.of(
                client(), List.of(), keys.stream().map(Mutation::delete).toList());
        CompletableFuture<?> deleted = isBlocking() ? completedFuture(writes.run(commit)) : writes.start(commit, null);
        return deleted.thenAccept(outcome -> {
            begun = true;
            existed |= ((CommitOutcome.Committed<?>) outcome)
                    .written().stream().anyMatch(CommitOutcome.Written::effective);
            next = this::readPage;
        });
    }

    private CompletableFuture<?> readPage() {
        Selection first = Selection.first("", Limits.MAX_MUTATIONS);
        Supplier<CompletionStage<Page>> read =
                () -> client().readKeys(first) // Only a read expires the entries whose leases have ended.
                        .thenCompose(keys -> keys.entries().isEmpty() ? client().read(first) : completedFuture(keys));
        return send(read).thenCompose(this::onPage);
    }

    private CompletableFuture<?> onPage(Page page) {
        if (isDone()) {
            return completedFuture(null);
        }
        if (!page.more() && ++rounds > MAX_ROUNDS) {
            throw new RejectedException("other calls keep writing to it");
        }
        if (!page.entries().isEmpty() || page.more()) {
            return delete(page.entries().stream().map(Entry::key).toList());
        }
        return purge(page.head()).thenAccept(purged -> {
            if (purged || page.head().isAbsent()) {
                writes.forgetEntries();
                succeed(existed);
            }
        });
    }

    private CompletableFuture<Boolean> purge(Version head) {
        String topic = client().format().topic().name();
        StoreAdmin admin = client().context().backend().admin().orElse(null);
        if (admin == null) {
            throw new RejectedException(
                    "topic '" + client().givenName()
                            + "' cannot be removed, because the backend has no StoreAdmin; a wrapper must forward admin() or unwrap()");
        }
        return send(() -> admin.purge(topic, head, IDLE.toMillis()));
    }

    private <R> CompletableFuture<R> send(Supplier<CompletionStage<R>> call) {
        ReadOperation<R, R> request = new ReadOperation<>(client(), call, Function.identity());
        return isBlocking() ? completedFuture(request.run()) : request.start(null);
    }

    private void onFailure(Throwable failure) {
        String partly = "topic '" + client().givenName() + "' may be partly removed, so remove it again: ";
        fail(begun ? new OutcomeUnknownException(partly + failure.getMessage(), failure) : failure);
    }

    /** The step that has failed is already counted. */
    @Override
    protected void onEnd(@Nullable Boolean result, @Nullable Throwable failure) {}
}
