package io.distsync.election;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Records terms and revocations, and checks that the calls come in pairs and never overlap. */
class RecordingListener implements LeadershipListener {

    private final List<LeaderTerm> terms = new CopyOnWriteArrayList<>();
    private final List<RevocationReason> reasons = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger inside = new AtomicInteger();

    @Override
    public void elected(LeaderTerm term) throws Exception {
        enter("elected", reasons.size() == terms.size());
        terms.add(term);
        inside.decrementAndGet();
    }

    @Override
    public void revoked(LeaderTerm term, RevocationReason reason) throws Exception {
        enter("revoked", reasons.size() == terms.size() - 1 && terms.get(terms.size() - 1) == term);
        if (term.isValid()) {
            violations.add("valid though revoked");
        }
        reasons.add(reason);
        inside.decrementAndGet();
    }

    private void enter(String what, boolean inTurn) {
        if (inside.getAndIncrement() != 0 || !inTurn) {
            violations.add(what + " called out of order");
        }
    }

    List<LeaderTerm> terms() {
        return terms;
    }

    List<RevocationReason> reasons() {
        assertThat(violations).isEmpty();
        return reasons;
    }

    /** Waits for the n-th term. */
    LeaderTerm term(int number) {
        eventually().until(() -> terms.size() >= number);
        assertThat(violations).isEmpty();
        return terms.get(number - 1);
    }

    /** Waits for the end of the n-th term. */
    RevocationReason reason(int number) {
        eventually().until(() -> reasons.size() >= number);
        assertThat(violations).isEmpty();
        return reasons.get(number - 1);
    }
}
