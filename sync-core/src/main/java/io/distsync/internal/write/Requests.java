package io.distsync.internal.write;

import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.version.Version;

/** The identity of one topic's requests: their ids, and the head that they build on. Only steps use this class, unless a method says otherwise. */
final class Requests {

    private final SyncBackend backend;
    private final long sender = Randomness.current().nextLong();
    private long sequence;
    private Version head = Version.ABSENT;

    Requests(SyncBackend backend) {
        this.backend = backend;
    }

    /** A commit keeps a turn by using another sender than its place. */
    RequestId nextId(boolean keepsTurn) {
        return new RequestId(keepsTurn ? ~sender : sender, ++sequence);
    }

    /** Returns an id far above those of the commits. Any thread may call this method. */
    RequestId placeId() {
        return new RequestId(sender, Randomness.current().nextLong(1L << 52, 1L << 53));
    }

    /** Returns the head of the latest reply. Other threads may receive an older one. */
    Version head() {
        return head;
    }

    /** Accepts a head that is older than the one at the start of the request too, because the store may have been rewound. */
    void onReply(Version replied, Version atStart) {
        head = replied.isNewerThan(head) || atStart.isNewerThan(replied) ? replied : head;
    }

    /** With an old head, the store could not tell whether a retry is the first attempt. */
    void onPosition(Version position) {
        head = position.isNewerThan(head) ? position : head;
    }

    Version known() {
        return head.isAbsent() ? backend.origin() : head;
    }
}
