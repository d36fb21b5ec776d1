package io.distsync.admin;

import io.distsync.error.NotAppliedException;

/** Thrown when the target of an action is gone or has changed since the operator saw it. Read the resource again. */
public final class StaleActionException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for an action.
     *
     * @param found the state of the target, such as {@code "the lock has another holder"}
     */
    public StaleActionException(Action action, String found) {
        super(action + " was not applied: " + found);
    }
}
