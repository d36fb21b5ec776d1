package io.distsync.internal.context;

import java.util.concurrent.TimeUnit;

/**
 * The room of a node whose load does not delay its replies (ADR 0067). They may still be slow, because of distance, a broker or a hung
 * server. Not thread-safe.
 */
final class MeasuredCapacity {

    /*
     * Proof. The load of a request is what the node had in flight once it was sent. A reply is prompt if it took little more than
     * the base round trip. It proves that its load causes no queue, so the node may try a multiple. A delayed reply takes that
     * room back. The gain is large only while calls wait, so a store that suddenly slows down has not received much in advance.
     *
     * Bound. A store that has worked off a load within one round trip needs at most n round trips for n times that load. This time
     * stays within the patience that the leases permit.
     *
     * Base. It falls with any faster reply. It rises if a request that has found no backlog is slower than its load explains, or if
     * the round trip drifts within the usual distances. The capacity may have changed too, so the proof covers only what the store
     * has answered since.
     *
     * Trials. Behind a backlog, distance looks like the queue of other nodes. If no reply is prompt for a while, the node tries
     * a steady round trip as its base, with a small gain. A queue then grows, which refutes that base until the next trial.
     */

    private static final double LARGE_GAIN = 8;
    private static final double SMALL_GAIN = 2;

    /** The delay that a prompt reply may have, as a share of the base. */
    private static final double TOLERANCE = 0.5;

    private static final double CAUTIOUS_TOLERANCE = 0.125;

    /** A delay of this length can stem from the node's own threads. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final long MIN_TRIAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_TRIAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** A base stands once the load has grown by this factor without a delay. */
    private static final int CONFIRMING_GROWTH = 2;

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

    private enum Base {
        OBSERVED,
        ON_TRIAL,
        CONFIRMED,
        REFUTED
    }

    /** A round trip that has ended at the given time, and the length that round trips had when it began. */
    record Reply(long load, long nanos, long earlierNanos, long at) {

        boolean overlaps(Reply earlier) {
            return earlier.load > 0 && at - earlier.at < nanos;
        }

        boolean isSteady() {
            return Math.abs(nanos - earlierNanos) < JITTER_NANOS + nanos * CAUTIOUS_TOLERANCE;
        }
    }

    private final long timeoutNanos;
    private long baseNanos = Long.MAX_VALUE;
    private long bytesSinceBase;
    private Base base = Base.OBSERVED;
    private long trialIntervalNanos = MIN_TRIAL_INTERVAL_NANOS;
    private Reply lastPrompt = new Reply(0, 0, 0, 0);
    private Reply lastDelayed = lastPrompt;
    private Reply lastRaise = lastPrompt;
    private Reply proof = lastPrompt;
    private double gain;

    MeasuredCapacity(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** @param waitedNanos the age of the oldest request that counts as load */
    long bytes(long waitedNanos, long patienceNanos, long now) {
        double roundTrips = (double) patienceNanos / Math.max(1, Math.max(proof.nanos, waitedNanos));
        return (long) Math.min(proof.load * Math.min(gain, roundTrips), maxBytes(now));
    }

    private double maxBytes(long now) {
        if (now - proof.at < 2 * (proof.nanos + StorePace.HORIZON_NANOS)) {
            return MAX_BYTES;
        }
        return isTimeoutShort() ? IDLE_BYTES : 0;
    }

    private boolean isTimeoutShort() {
        return baseNanos > timeoutNanos / ROUND_TRIPS_FOR_PROOF;
    }

    /**
     * @param bytes the weight of the answered request alone
     * @param atSend the demand when the request was sent
     */
    void onReply(Reply reply, long bytes, Demand atSend, Demand demand) {
        if (demand == Demand.SATISFIED) {
            base = Base.OBSERVED;
            trialIntervalNanos = MIN_TRIAL_INTERVAL_NANOS;
        }
        if (base != Base.OBSERVED && reply.nanos < lastRaise.nanos - toleranceNanos(demand)) {
            base = Base.REFUTED; // Unlike a queue, a distance does not fluctuate.
        }
        baseNanos = Math.min(baseNanos, reply.nanos);
        bytesSinceBase += bytes;
        boolean isDelayed = base == Base.REFUTED || promptness(reply, demand) < 1;
        if (isDelayed) {
            onDelay(reply, atSend, demand);
        } else {
            lastPrompt = reply;
            long loadAtBase = Math.max(lastRaise.load, StorePace.MIN_BYTES);
            if (base == Base.ON_TRIAL && Math.min(reply.load, bytesSinceBase) > CONFIRMING_GROWTH * loadAtBase) {
                base = Base.CONFIRMED;
            }
        }
        long load = Math.min(reply.load, bytesSinceBase);
        double replyGain = gainOf(reply, demand);
        if (isDelayed || load >= proof.load || load * replyGain >= Math.min(proof.load * gain, maxBytes(reply.at))) {
            proof = new Reply(load, reply.nanos, reply.earlierNanos, reply.at);
            gain = replyGain;
        }
    }

    private void onDelay(Reply reply, Demand atSend, Demand demand) {
        boolean mayBeDistance = reply.isSteady() && reply.nanos < StorePace.MAX_DISTANCE_NANOS;
        boolean hasJumped = !isExplainedByLoad(reply) && !reply.overlaps(lastRaise); // A queue climbs in several steps.
        if (atSend == Demand.SATISFIED && (mayBeDistance || hasJumped)) {
            raiseBase(reply, Base.OBSERVED);
        } else if (reply.at - lastPrompt.at > trialIntervalNanos && reply.isSteady()) {
            raiseBase(reply, base == Base.CONFIRMED ? Base.REFUTED : Base.ON_TRIAL);
            trialIntervalNanos = Math.min(2 * trialIntervalNanos, MAX_TRIAL_INTERVAL_NANOS);
        } else {
            lastDelayed = reply;
            base = isCautious(demand) && base != Base.CONFIRMED ? Base.REFUTED : base;
        }
    }

    private void raiseBase(Reply reply, Base kind) {
        base = kind;
        baseNanos = reply.nanos;
        lastRaise = reply;
        bytesSinceBase = 0;
        lastPrompt = reply;
    }

    /** If the load has grown much, that of other nodes may have grown too. */
    private boolean isExplainedByLoad(Reply reply) {
        double growth = Math.max(1, (double) reply.load / lastPrompt.load);
        return growth > SMALL_GAIN || reply.nanos < (1 + TOLERANCE / 2) * growth * lastPrompt.nanos;
    }

    /** A delayed reply leaves the part of its load that the link holds without a queue. */
    private double gainOf(Reply reply, Demand demand) {
        double promptness = promptness(reply, demand);
        if (base == Base.REFUTED) {
            return 0;
        } else if (promptness < 1) {
            return (double) baseNanos / reply.nanos;
        }
        return Math.min(promptness, maxGain(reply, demand));
    }

    /** A busy server answers in batches, whose replies take equally long. Only a whole round trip shows that there is no queue. */
    private double maxGain(Reply reply, Demand demand) {
        if (reply.overlaps(lastDelayed)) {
            return 1;
        }
        boolean isLarge = isTimeoutShort() || (demand == Demand.WAITING && !reply.overlaps(lastRaise));
        return isLarge && !isCautious(demand) ? LARGE_GAIN : SMALL_GAIN;
    }

    /** Returns how many times the delay of the reply fits into the tolerance. */
    private double promptness(Reply reply, Demand demand) {
        return toleranceNanos(demand) / Math.max(1, reply.nanos - baseNanos);
    }

    private double toleranceNanos(Demand demand) {
        return JITTER_NANOS + baseNanos * (isCautious(demand) ? CAUTIOUS_TOLERANCE : TOLERANCE);
    }

    private boolean isCautious(Demand demand) {
        return base != Base.OBSERVED || demand == Demand.OVERLOAD;
    }
}
