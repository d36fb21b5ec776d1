package io.distsync.backend.faults;

import io.distsync.backend.faults.Call.UnknownReason;
import java.util.EnumSet;
import java.util.Set;

/**
 * The permitted effects of a fault, which determine the guarantees that a run is checked for.
 *
 * @param stateKept whether the server keeps every applied write
 * @param acknowledgedKept whether the server keeps at least the acknowledged writes
 * @param logKept whether the server keeps the log from its beginning
 * @param resetsAllowed whether listeners may be reset
 * @param longOutage whether the server is unreachable for longer than the call timeout
 * @param unknownReasons the permitted reasons for an unknown outcome, besides a long outage
 */
record FaultImpact(
        boolean stateKept,
        boolean acknowledgedKept,
        boolean logKept,
        boolean resetsAllowed,
        boolean longOutage,
        Set<UnknownReason> unknownReasons) {

    static final FaultImpact NO_LOSS = new FaultImpact(true, true, true, false, false, Set.of());

    FaultImpact withLongOutage() {
        return new FaultImpact(stateKept, acknowledgedKept, logKept, resetsAllowed, true, unknownReasons);
    }

    FaultImpact withLogLoss() {
        return new FaultImpact(stateKept, acknowledgedKept, false, true, longOutage, unknownReasons);
    }

    FaultImpact withStateLoss() {
        return new FaultImpact(false, false, false, true, longOutage, unknownReasons);
    }

    FaultImpact withUnacknowledgedLoss() {
        return new FaultImpact(false, true, logKept, true, longOutage, unknownReasons);
    }

    FaultImpact allowing(UnknownReason first, UnknownReason... others) {
        return new FaultImpact(
                stateKept, acknowledgedKept, logKept, resetsAllowed, longOutage, EnumSet.of(first, others));
    }
}
