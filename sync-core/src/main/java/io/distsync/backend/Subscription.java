package io.distsync.backend;

/** The registration of a listener, which receives callbacks until the subscription is closed. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {

    /**
     * Ends the subscription. No callback starts after this method returns. The method waits for a running callback,
     * unless that callback is the caller. The service and the recipes wait at most for the shutdown grace.
     * Closing a closed subscription has no effect.
     */
    @Override
    void close();
}
