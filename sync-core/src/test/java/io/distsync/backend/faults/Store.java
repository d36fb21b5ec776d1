package io.distsync.backend.faults;

import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.codec.Codec;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.util.List;
import java.util.Objects;

/** The running server of a fault test. A module implements this interface to run the shared scenarios on its own store. */
public interface Store extends AutoCloseable {

    /** Marks an argument that names a {@link Connector}. */
    String CONNECTOR = "connector=";

    /** Starts stores. */
    interface Kind {
        Store start(Durability durability);
    }

    /** Opens the backends of another module. A child process creates it with its constructor without parameters. */
    interface Connector {
        SyncBackend open(int port);
    }

    int port();

    /** Kills the server without a shutdown. */
    void kill();

    /** Starts the server again after {@link #kill}. */
    void start();

    void pause();

    void resume();

    /** Returns a description of each connection that a node has opened. */
    List<String> clients();

    /** Returns the given arguments followed by those for {@link #open(List)}, of which the first is the port. */
    List<String> arguments(String... before);

    /** Opens a new backend in this process. */
    default SyncBackend open() {
        return open(arguments());
    }

    /** Opens a backend without a separate feed, to inspect the stored entries and logs. */
    default SyncBackend openDirect() {
        return open();
    }

    /** Returns the values written to a topic, in log order. */
    default List<String> written(Topic<String> topic) {
        try (SyncBackend store = openDirect()) {
            return StoreReader.changes(store, topic.name()).stream()
                    .<String>map(change -> Objects.requireNonNull(change.payload())
                            .value(Codec.json().format(String.class)))
                    .toList();
        }
    }

    @Override
    void close();

    /** Opens a backend with the {@link #arguments} of a store. */
    static SyncBackend open(List<String> arguments) {
        String last = arguments.get(arguments.size() - 1);
        if (!last.startsWith(CONNECTOR)) {
            return Servers.connect(arguments);
        }
        try {
            return Class.forName(last.substring(CONNECTOR.length()))
                    .asSubclass(Connector.class)
                    .getDeclaredConstructor()
                    .newInstance()
                    .open(Integer.parseInt(arguments.get(0)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(last, e);
        }
    }
}
