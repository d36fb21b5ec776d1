package io.distsync.boot.autoconfigure.cache;

import io.distsync.backend.Payload;
import java.util.List;

/**
 * Stores cache invalidations in the application's transaction, so that they survive a crash after its commit. A mode
 * whose store shares a database with the application provides this bean. Applications do not use it.
 */
@FunctionalInterface
public interface InvalidationOutbox {

    /**
     * Stores messages in the Spring transaction that the calling thread is about to commit. A few seconds after the commit,
     * the store puts each message under the empty key of the topic, at least once. This method has no effect if the
     * transaction cannot write to the store. An exception rolls the transaction back.
     *
     * @return an action that withdraws the messages, because the node has sent equivalent ones. Any thread may run it after
     *     the commit. It must not block
     */
    Runnable store(String topic, List<Payload> messages);
}
