package io.distsync.event.internal.append;

import io.distsync.event.internal.format.Tail;
import java.util.ArrayList;
import java.util.List;

/** The events that one commit adds to one stream, after its assumed tail. */
final class Addition {

    private final String stream;
    private final Tail tail;
    private final boolean busy;
    private final List<byte[]> events = new ArrayList<>(1);
    private long bytes;
    private boolean expectsVersion;

    Addition(String stream, Tail tail, boolean busy) {
        this.stream = stream;
        this.tail = tail;
        this.busy = busy;
    }

    /** Adds the events if the stream meets the expectation. */
    boolean tryAdd(Append append) {
        Tail basis = append.basis();
        expectsVersion |= append.precondition().exact();
        // A failover can lose the last events of a stream, and other events can then receive the same numbers. The
        // expected version would still match, so a command also requires the very tail on which it has decided.
        if (!append.precondition().matches(version()) || (basis != null && !basis.equals(tail))) {
            return false;
        }
        for (byte[] event : append.events()) {
            events.add(event);
            bytes += event.length;
        }
        return true;
    }

    String stream() {
        return stream;
    }

    Tail tail() {
        return tail;
    }

    /** Returns whether this node has appended to the stream repeatedly, recently and without a conflict. */
    boolean isBusy() {
        return busy;
    }

    boolean expectsVersion() {
        return expectsVersion;
    }

    List<byte[]> events() {
        return events;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the version of the stream after the commit. */
    long version() {
        return tail.number() + events.size();
    }
}
