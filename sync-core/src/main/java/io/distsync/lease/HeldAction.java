package io.distsync.lease;

/**
 * Code that runs while a lock or a permit is held, and returns nothing.
 *
 * @param <H> the type of the lock grant or permit
 * @param <E> the checked exception that the code may throw; inferred for a lambda expression
 */
@FunctionalInterface
public interface HeldAction<H, E extends Exception> {

    /** Runs the code with the lock grant or permit, which is released afterwards. */
    void run(H held) throws E;
}
