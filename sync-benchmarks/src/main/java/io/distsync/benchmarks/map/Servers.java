package io.distsync.benchmarks.map;

import io.distsync.backend.SyncBackend;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The servers of one mode. Beside the data of distsync, they hold a plain hash or table. The fixture closes all clients. */
interface Servers {

    /** The time that a proxy adds to each round trip of a reader. */
    Duration DELAY = Duration.ofMillis(1);

    /** The number of entries in each reply of a plain read, which is also the size of distsync's pages. */
    int PAGE_SIZE = 1_000;

    /** Returns the backend of a new node that reaches the store without a delay. */
    SyncBackend writer();

    /** Returns the backend of a new node behind the proxies. */
    SyncBackend reader();

    /** Returns the bytes that the servers have sent through the proxies. */
    long bytesReceived();

    /** Adds entries to the plain hash or table. */
    void storePlain(Map<String, byte[]> entries);

    /** Returns the name of the command that {@link #scanPlain} uses. */
    String scanName();

    /** Reads the plain hash or table through the proxy. */
    void scanPlain(BiConsumer<String, byte[]> receiver);

    /** Returns the other libraries that can copy the plain hash or table. */
    default List<Peer> peers() {
        return List.of();
    }

    /** Another library, and the function that connects a new client. */
    record Peer(String name, Supplier<Copy> connect) {}

    /** The local copy of a peer, which is empty until it is loaded. */
    record Copy(Runnable load, Supplier<Map<String, String>> contents) {}
}
