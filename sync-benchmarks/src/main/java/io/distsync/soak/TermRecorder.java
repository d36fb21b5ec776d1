package io.distsync.soak;

import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.soak.Holders.Holder;
import org.jspecify.annotations.Nullable;

/** Records a candidate's terms, so that overlapping leaders are detected. */
final class TermRecorder implements LeadershipListener {

    private final RunContext context;
    private final Holders terms;
    private @Nullable Holder term;

    TermRecorder(RunContext context, String election) {
        this.context = context;
        this.terms = context.holders("election " + election, 1);
    }

    @Override
    public void elected(LeaderTerm elected) {
        context.observations().add("terms");
        term = context.enter(terms, new Holder(elected::isValid, false, 1), elected.token());
    }

    @Override
    public void revoked(LeaderTerm over, RevocationReason reason) {
        if (term != null) {
            terms.leave(term);
        }
    }
}
