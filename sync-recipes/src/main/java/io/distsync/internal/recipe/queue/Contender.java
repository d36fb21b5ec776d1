package io.distsync.internal.recipe.queue;

/**
 * The stored value of a queue entry. It describes a holder or a waiter. The component names are part of the stored
 * format.
 *
 * @param owner the name of the requesting process, for diagnostics
 * @param permits the number of requested permits, or 1 for a lock
 * @param shared whether the request is for a shared lock
 */
public record Contender(String owner, int permits, boolean shared) {

    /** The limit keeps commits small, because one commit can contain many contenders. */
    private static final int MAX_OWNER_LENGTH = 1_000;

    /**
     * Validates and returns an owner name.
     *
     * @throws IllegalArgumentException if the name is too long
     */
    public static String checkOwner(String owner) {
        if (owner.length() > MAX_OWNER_LENGTH) {
            throw new IllegalArgumentException(
                    "owner must have at most " + MAX_OWNER_LENGTH + " characters, but has " + owner.length());
        }
        return owner;
    }
}
