package io.distsync.internal.deployment;

import io.distsync.backend.SyncBackend;
import io.distsync.internal.concurrent.MemoryBudget;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that the backend, the services and the starter of one node share. A node is a backend with all its wrappers. Thread-safe. */
public final class NodeState {

    /** The key is the backend, because it needs the state before a service exists, and the SPI has no place for it. */
    private static final Map<SyncBackend, NodeState> BY_BACKEND = Collections.synchronizedMap(new WeakHashMap<>());

    private final MemoryBudget memoryBudget = new MemoryBudget();
    private final Map<Class<?>, Object> parts = new ConcurrentHashMap<>();

    private NodeState() {}

    /** Returns the state of the backend's node. A mocked service has no backend. */
    public static NodeState of(@Nullable SyncBackend backend) {
        return backend == null
                ? new NodeState()
                : BY_BACKEND.computeIfAbsent(backend.unwrap(), absent -> new NodeState());
    }

    /** Makes a new backend one node with the backend to which it delegates. The parts that it already has stay valid. */
    public static void share(SyncBackend backend, SyncBackend delegate) {
        NodeState shared = of(delegate);
        shared.parts.putAll(of(backend).parts);
        BY_BACKEND.put(backend.unwrap(), shared);
    }

    public MemoryBudget memoryBudget() {
        return memoryBudget;
    }

    /** Returns the node's only instance of a type from any layer. It must not keep the backend reachable. */
    public <P> P part(Class<P> type, Supplier<P> factory) {
        return type.cast(parts.computeIfAbsent(type, absent -> factory.get()));
    }
}
