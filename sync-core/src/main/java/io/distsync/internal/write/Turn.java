package io.distsync.internal.write;

import io.distsync.backend.Turns;

/** One place of this node in the store's {@link Turns}. Only steps use it. */
final class Turn {

    final Turns.Place place;

    /** Whether the writes may proceed: the store has granted the turn, has failed or has stayed silent. */
    boolean hasStarted;

    boolean isGranted;
    boolean hasEnded;

    /** The number of commits that have kept the turn, and whose pause has not passed. Meanwhile, the turn needs no write. */
    int pauses;

    long requestedNanos;
    long startedNanos;

    Turn(Turns.Place place) {
        this.place = place;
    }
}
