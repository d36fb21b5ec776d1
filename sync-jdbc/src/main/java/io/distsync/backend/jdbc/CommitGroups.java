package io.distsync.backend.jdbc;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool.Kind;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the puts that wait for a connection in one statement (ADR 0042). Each put waits in the pool like any other call. The
 * first one that receives a connection takes the others along, so none waits for a group to fill. A put that the group has
 * certainly not applied queues again as a call of its own, which decides its outcome. Thread-safe.
 */
final class CommitGroups {

    static final int MAX_COMMITS = 64;
    static final int MAX_PAYLOAD_BYTES = 16 << 10;

    private static final Logger log = LoggerFactory.getLogger(CommitGroups.class);

    private final Workers workers;
    private final JdbcTurns turns;

    CommitGroups(Workers workers, JdbcTurns turns) {
        this.workers = workers;
        this.turns = turns;
    }

    /** Returns whether the commit is one small put without a lease that checks at most the version of its own key. */
    static boolean admits(Commit commit) {
        return commit.mutations().size() == 1
                && commit.mutations().get(0) instanceof Mutation.Put put
                && !(put.lease() instanceof LeaseRule.Set)
                && commit.payloadBytes() <= MAX_PAYLOAD_BYTES
                && commit.selection() == Selection.none()
                && !commit.known().isAbsent()
                && commit.checks().size() <= 1
                && commit.checks().stream()
                        .allMatch(check -> check instanceof Check.VersionIs version
                                && version.key().equals(put.key()));
    }

    /**
     * Queues an {@linkplain #admits admitted} commit. No other commit of its topic may be waiting or running.
     *
     * @param alone sends only this commit, and receives the outcome also if a group has sent it
     */
    void submit(PostgresDialect.Put put, long deadline, Workers.Attempt<CommitResult> alone) {
        workers.pool().submit(Kind.COMMON, deadline, new Member(put, deadline, alone));
    }

    private Workers.Attempt<?> attempt(List<Member> members) {
        Workers.Attempt<Map<String, CommitResult>> group = workers.attempt(
                "its group",
                Workers.Effect.WRITE,
                turns.commitGroup(members.stream().map(member -> member.put).toList()));
        var unused = group.result().whenComplete((results, failure) -> {
            if (failure == null) {
                members.forEach(member -> member.onReply(results));
            } else if (failure instanceof NotAppliedException) {
                log.debug("A group of commits was rolled back, so each one is sent alone", failure);
                members.forEach(Member::sendAlone);
            } else {
                members.forEach(member -> member.onUnknown(failure));
            }
        });
        return group;
    }

    private final class Member implements ConnectionPool.Borrower {

        private final PostgresDialect.Put put;
        private final long deadline;
        private final Workers.Attempt<CommitResult> alone;

        Member(PostgresDialect.Put put, long deadline, Workers.Attempt<CommitResult> alone) {
            this.put = put;
            this.deadline = deadline;
            this.alone = alone;
        }

        @Override
        public void run(Database.Session session, Consumer<Boolean> giveBack) {
            List<Member> members = new ArrayList<>(List.of(this));
            members.addAll(
                    workers.pool().withdraw(ConnectionPool.Kind.COMMON, Member.class, any -> true, MAX_COMMITS - 1));
            (members.size() == 1 ? alone : attempt(members)).run(session, giveBack);
        }

        @Override
        public void fail(Throwable failure) {
            alone.fail(failure);
        }

        @Override
        public void expire() {
            alone.expire();
        }

        private void onReply(Map<String, CommitResult> results) {
            CommitResult result = results.get(put.topic());
            if (result == null) {
                sendAlone();
            } else {
                alone.result().complete(result);
            }
        }

        private void onUnknown(Throwable failure) {
            fail(new OutcomeUnknownException(
                    "the commit to topic '" + put.commit().topic() + "' has an unknown outcome: "
                            + failure.getMessage(),
                    failure));
        }

        private void sendAlone() {
            workers.pool().resubmit(ConnectionPool.Kind.COMMON, deadline, alone);
        }
    }
}
