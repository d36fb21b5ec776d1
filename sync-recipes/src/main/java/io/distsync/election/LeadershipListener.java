package io.distsync.election;

/**
 * Receives the start and the end of each term. The calls for one candidacy never overlap and come in pairs: {@code
 * revoked} follows each {@code elected} before the next term starts. The methods run on callback threads and may block.
 */
public interface LeadershipListener {

    /**
     * Called when this candidate becomes the leader. The method may return immediately. It may also run for the whole
     * term if it monitors {@link LeaderTerm#isValid()} or {@link LeaderTerm#onLost}. After a pause of the process, the
     * term may already have ended when the call starts.
     *
     * <p>An exception is logged and ends the term with {@link RevocationReason#FAILED}, so another candidate can be
     * elected. This candidate rejoins after one lease.
     */
    void elected(LeaderTerm term) throws Exception;

    /**
     * Called after the term has become invalid and {@code elected} has returned. This candidate cannot be elected while
     * the method runs. An exception is logged.
     *
     * <p>If the leader stepped down ({@code RESIGNED}, {@code FAIL_BACK}, {@code UNHEALTHY}, {@code FAILED} or {@code
     * CLOSED}), no other candidate is elected until this method returns or the lease expires. With {@code CLOSED}, the
     * lease is renewed until this method returns or {@link SyncElections} has closed.
     */
    void revoked(LeaderTerm term, RevocationReason reason) throws Exception;
}
