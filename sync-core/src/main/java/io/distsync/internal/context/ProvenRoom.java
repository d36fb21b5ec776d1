package io.distsync.internal.context;

import java.util.concurrent.TimeUnit;

/**
 * The room of a node whose load does not delay its replies (ADR 0067). They may still be slow, because of distance, a broker or a hung
 * server. Not thread-safe.
 */
final class ProvenRoom {

    /*
     * Proof. The load of a request is what the node had in flight once it was sent. A reply is prompt if it took little more than
     * the base round trip. It proves that its load causes no queue, so the node may try a multiple. A delayed reply takes that
     * room back. The gain is large only while calls wait, so a store that suddenly slows down has not received much in advance.
     *
     * Bound. A store that has worked off a load within one round trip needs at most n round trips for n times that load. This time
     * stays within the patience that the leases permit.
     *
     * Base. It falls with any faster reply, and rises if a reply is slower than its load explains. If no reply is prompt for a
     * while, the node tries the present round trip as its base, with a small gain. A real queue then grows and ends the trial.
     * The capacity may have changed with the base, so the proof covers only what the store has answered since.
     */

    private static final double LARGE_GAIN = 8;
    private static final double SMALL_GAIN = 2;

    /** The delay that a prompt reply may have, as a share of the base. */
    private static final double TOLERANCE = 0.5;

    private static final double CAUTIOUS_TOLERANCE = 0.125;

    /** A delay of this length can stem from the node's own threads. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final long TRIAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** With fewer round trips in a timeout, a burst cannot wait for its proof. */
    private static final int ROUND_TRIPS_FOR_PROOF = 4;

    /** The room that then outlasts an idle time. */
    private static final long IDLE_BYTES = 5 * StorePace.MIN_BYTES;

    /** Stuck requests that have taken all this room leave as much for the others. */
    private static final long MAX_BYTES = StorePace.MAX_BYTES / 2;

    /** The state of the node's calls. */
    enum Demand {
        SATISFIED,
        WAITING,
        OVERLOAD
    }

    /** A round trip that has ended at the given time. */
    record Reply(long load, long nanos, long at) {}

    private final long timeoutNanos;
    private long baseNanos = Long.MAX_VALUE;
    private long bytesSinceBase;
    private boolean isTrial;
    private Reply lastPrompt = new Reply(0, 0, 0);
    private Reply proof = lastPrompt;
    private double gain;

    ProvenRoom(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** @param waitedNanos the age of the oldest request that counts as load */
    long bytes(long waitedNanos, long patienceNanos, long now) {
        double roundTrips = (double) patienceNanos / Math.max(1, Math.max(proof.nanos, waitedNanos));
        return (long) Math.min(proof.load * Math.min(gain, roundTrips), maxBytes(now));
    }

    private long maxBytes(long now) {
        if (now - proof.at < 2 * (proof.nanos + StorePace.HORIZON_NANOS)) {
            return MAX_BYTES;
        }
        return isTimeoutShort() ? IDLE_BYTES : 0;
    }

    private boolean isTimeoutShort() {
        return baseNanos > timeoutNanos / ROUND_TRIPS_FOR_PROOF;
    }

    /** @param bytes the weight of the answered request alone */
    void onReply(Reply reply, long bytes, Demand demand) {
        baseNanos = Math.min(baseNanos, reply.nanos);
        bytesSinceBase += bytes;
        boolean isDelayed = promptness(reply, demand) < 1;
        if (isDelayed) {
            raiseBase(reply, demand);
        } else {
            lastPrompt = reply;
            isTrial &= demand != Demand.SATISFIED;
        }
        long load = Math.min(reply.load, bytesSinceBase);
        double replyGain = gainOf(reply, demand);
        if (isDelayed || load >= proof.load || load * replyGain >= Math.min(proof.load * gain, maxBytes(reply.at))) {
            proof = new Reply(load, reply.nanos, reply.at);
            gain = replyGain;
        }
    }

    private void raiseBase(Reply reply, Demand demand) {
        boolean hasMoved = demand != Demand.OVERLOAD && !isExplainedByLoad(reply);
        if (hasMoved || reply.at - lastPrompt.at > TRIAL_INTERVAL_NANOS) {
            baseNanos = reply.nanos;
            bytesSinceBase = 0;
            isTrial = !hasMoved;
            lastPrompt = reply;
        }
    }

    /** If the load has grown much, that of other nodes may have grown too. */
    private boolean isExplainedByLoad(Reply reply) {
        double growth = Math.max(1, (double) reply.load / lastPrompt.load);
        return growth > SMALL_GAIN || reply.nanos < (1 + TOLERANCE / 2) * growth * lastPrompt.nanos;
    }

    /** A delayed reply leaves the part of its load that the link holds without a queue. */
    private double gainOf(Reply reply, Demand demand) {
        double promptness = promptness(reply, demand);
        if (promptness < 1) {
            return isCautious(demand) ? 0 : (double) baseNanos / reply.nanos;
        }
        boolean isNeeded = demand == Demand.WAITING || isTimeoutShort();
        return Math.min(promptness, isNeeded && !isCautious(demand) ? LARGE_GAIN : SMALL_GAIN);
    }

    /** Returns how many times the delay of the reply fits into the tolerance. */
    private double promptness(Reply reply, Demand demand) {
        double tolerance = JITTER_NANOS + baseNanos * (isCautious(demand) ? CAUTIOUS_TOLERANCE : TOLERANCE);
        return tolerance / Math.max(1, reply.nanos - baseNanos);
    }

    private boolean isCautious(Demand demand) {
        return isTrial || demand == Demand.OVERLOAD;
    }
}
