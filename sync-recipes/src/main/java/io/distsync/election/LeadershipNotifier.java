package io.distsync.election;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a candidate's {@link LeadershipListener} on a callback thread and reports the result in the mailbox. */
final class LeadershipNotifier {

    /* Threads. The candidate starts each call in its mailbox, and only after the previous call has returned. */

    private static final Logger log = LoggerFactory.getLogger(LeadershipNotifier.class);

    private interface ListenerCall {
        void run() throws Exception;
    }

    private final SyncElections elections;
    private final String election;
    private final LeadershipListener listener;
    private final Mailbox mailbox;
    private volatile @Nullable Thread listenerThread;

    LeadershipNotifier(SyncElections elections, String election, LeadershipListener listener, Mailbox mailbox) {
        this.elections = elections;
        this.election = election;
        this.listener = listener;
        this.mailbox = mailbox;
    }

    /** @param onFailure runs instead of {@code onReturn} if the listener throws or no thread is available */
    void elected(Term term, Runnable onReturn, Runnable onFailure) {
        call("elected", () -> callElected(term), onReturn, onFailure);
    }

    private void callElected(Term term) throws Exception {
        GrantScopes.Section reads = term.orderReads();
        try (reads) {
            listener.elected(term);
        }
    }

    /** @param onDone runs even if the listener throws or no thread is available */
    void revoked(Term term, RevocationReason reason, Runnable onDone) {
        call("revoked", () -> listener.revoked(term, reason), onDone, onDone);
    }

    /** Returns whether the current thread is running the listener. */
    boolean isListenerThread() {
        return Thread.currentThread() == listenerThread;
    }

    private void call(String method, ListenerCall call, Runnable onReturn, Runnable onFailure) {
        if (!elections.runCallback(() -> mailbox.post(tryCall(method, call) ? onReturn : onFailure))) {
            LogEvent.ELECTION_LISTENER_NOT_CALLED
                    .on(log)
                    .log("Election '{}': {} could not be called", election, method);
            mailbox.post(onFailure);
        }
    }

    private boolean tryCall(String method, ListenerCall call) {
        listenerThread = Thread.currentThread();
        try {
            call.run();
            return true;
        } catch (Throwable e) {
            LogEvent.ELECTION_LISTENER_FAILED.on(log).setCause(e).log("Election '{}': {} failed", election, method);
            return false;
        } finally {
            listenerThread = null;
        }
    }
}
