package io.distsync.release;

import org.jspecify.annotations.Nullable;

/** The commands for turns, which release 0.3.0 added. A node has at most one place for each state. */
interface TurnCommands {

    /** Appends or renews the place. Returns the stored JSON of the state, or {@code null} if an earlier place has the turn. */
    @Nullable
    String requestTurn(String state);

    /** Writes the state, which ends the node's turn. Returns whether the store reports a remaining place. */
    boolean writeInTurn(String state, long value);

    void leaveQueue(String state);

    /** Increments a state through the service, and returns the number of turns that these updates have taken. */
    int incrementCountingTurns(String state, int times);
}
