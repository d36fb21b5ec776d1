package io.distsync.lease;

/**
 * Code that runs while a lock or a permit is held, and returns a result.
 *
 * @param <H> the type of the lock grant or permit
 * @param <R> the type of the result
 * @param <E> the checked exception that the code may throw; inferred for a lambda expression
 */
@FunctionalInterface
public interface HeldCall<H, R, E extends Exception> {

    /** Computes the result with the lock grant or permit, which is released afterwards. */
    R call(H held) throws E;
}
