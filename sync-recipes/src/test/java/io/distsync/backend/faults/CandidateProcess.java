package io.distsync.backend.faults;

import static io.distsync.backend.faults.Processes.report;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions;
import io.distsync.election.CandidateOptions;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.error.SyncException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A process that joins an election, writes while it leads and reports its callbacks until the test ends it. After each
 * term it writes once more, like an application that does not check whether its term is valid.
 */
public final class CandidateProcess implements LeadershipListener {

    static final String ELECTION = "resource";
    static final Topic<String> GUARDED =
            Topic.of("guarded", String.class).withRetention(TopicOptions.Retention.everything());

    /** Spaces the writes, so that about half of the pauses hit the validity check instead of a write. */
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(1);

    private final SyncMap<String> guarded;

    private CandidateProcess(SyncMap<String> guarded) {
        this.guarded = guarded;
    }

    /**
     * Joins the election.
     *
     * @param arguments the lease duration, followed by the arguments of {@link Store#open(List)}
     */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> all = List.of(arguments);
        SyncService service = SyncService.using(Store.open(all.subList(1, all.size())));
        SyncElections elections = SyncElections.using(service);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            elections.close();
                            service.close();
                        },
                        "end"));
        var unused = elections.join(
                ELECTION,
                CandidateOptions.defaults().withLease(Duration.parse(all.get(0))),
                new CandidateProcess(service.map(GUARDED)));
        new CountDownLatch(1).await();
    }

    /**
     * Reports the time of the election and, when the term ends, the start time of the last successful validity check.
     */
    @Override
    public void elected(LeaderTerm term) {
        report("ELECTED", term.token(), System.nanoTime());
        term.onLost(reason -> report("LOST", term.token(), reason));
        long checkedAt = System.nanoTime();
        long lastValidAt = Long.MIN_VALUE;
        long nextWriteAt = checkedAt;
        boolean wrote = false;
        while (term.isValid()) {
            lastValidAt = checkedAt;
            if (checkedAt - nextWriteAt >= 0) {
                String outcome = write(term);
                if (outcome.equals("REJECTED")) {
                    report("REJECTED", term.token(), term.isValid());
                } else if (outcome.equals("WRITTEN") && !wrote) {
                    report("WROTE", term.token(), "");
                    wrote = true;
                }
                nextWriteAt = System.nanoTime() + BETWEEN_WRITES.toNanos();
            }
            checkedAt = System.nanoTime();
        }
        report("OVER", term.token(), lastValidAt);
        report("LATE", term.token(), write(term));
    }

    private String write(LeaderTerm term) {
        try {
            CommitOutcome<String> written =
                    guarded.commit(commit -> commit.fence(ELECTION, term.token().version())
                            .put("", term.token().toString()));
            return written.isCommitted() ? "WRITTEN" : "REJECTED";
        } catch (SyncException e) {
            return e.getClass().getSimpleName();
        }
    }

    @Override
    public void revoked(LeaderTerm term, RevocationReason reason) {
        report("REVOKED", term.token(), reason);
    }
}
