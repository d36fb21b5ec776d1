package io.distsync.backend.jdbc;

import io.distsync.backend.jdbc.internal.connection.ConnectionPool;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the calls of a group that wait for a connection share one statement, as {@link CommitGroups} does for puts. The statement starts
 * after all its calls, so each sees the commits before its call. If it cannot answer a call or causes an error, that call queues again by
 * itself. Thread-safe.
 */
record SharedStatements(ConnectionPool pool, ConnectionPool.Kind kind) {

    static final int MAX_CALLS = 64;

    /** The reply to the shared statement. */
    interface Answers<Q, R> {

        /** Returns the result of one request, or {@code null} if it needs its own statement. */
        @Nullable
        R to(Q request);
    }

    /** Queues a call. Calls with equal groups must have the same types. */
    <Q, R> CompletableFuture<R> submit(
            Object group,
            long deadline,
            Q request,
            Workers.Attempt<R> alone,
            Function<List<Q>, Workers.Attempt<Answers<Q, R>>> together) {
        pool.submit(kind, deadline, new Member<>(this, group, deadline, request, alone, together));
        return alone.result();
    }

    private record Member<Q, R>(
            SharedStatements line,
            Object group,
            long deadline,
            Q request,
            Workers.Attempt<R> alone,
            Function<List<Q>, Workers.Attempt<Answers<Q, R>>> together)
            implements ConnectionPool.Borrower {

        @Override
        @SuppressWarnings("unchecked") // The members of a group have the same types.
        public void run(Database.Session session, Consumer<Boolean> giveBack) {
            List<Member<Q, R>> members = new ArrayList<>(List.of(this));
            line.pool()
                    .withdraw(line.kind(), Member.class, other -> other.group().equals(group), MAX_CALLS - 1)
                    .forEach(other -> members.add((Member<Q, R>) other));
            (members.size() == 1 ? alone : share(members)).run(session, giveBack);
        }

        private Workers.Attempt<?> share(List<Member<Q, R>> members) {
            var shared = together.apply(members.stream().map(Member::request).toList());
            var unused = shared.result()
                    .whenComplete((answers, failure) -> members.forEach(member -> member.onOutcome(answers, failure)));
            return shared;
        }

        private void onOutcome(@Nullable Answers<Q, R> answers, @Nullable Throwable failure) {
            R own = answers == null ? null : answers.to(request);
            if (own != null) {
                alone.result().complete(own);
            } else if (failure instanceof BackendUnavailableException || failure instanceof OutcomeUnknownException) {
                fail(failure);
            } else {
                line.pool().resubmit(line.kind(), deadline, alone);
            }
        }

        @Override
        public void fail(Throwable failure) {
            alone.fail(failure);
        }

        @Override
        public void expire() {
            alone.expire();
        }
    }
}
