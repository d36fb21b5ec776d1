package io.distsync.backend.kafka;

import io.distsync.backend.Change;
import io.distsync.backend.redis.Broadcaster;
import java.util.List;

/** A broadcaster that is never available, so commits stay in the outbox. */
public class UnavailableBroadcaster implements Broadcaster {

    @Override
    public boolean isAble() {
        return false;
    }

    @Override
    public boolean brings(String topic) {
        return false;
    }

    @Override
    public void broadcast(String topic, List<Change> commit) {
        throw new AssertionError("broadcast() was called although isAble() returned false");
    }
}
