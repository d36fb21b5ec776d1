package io.distsync.sample;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Versioned;
import org.springframework.stereotype.Component;

/** This node's view of the shared state. Reads are local and perform no I/O. */
@Component
final class NodeView {

    private final DistributedSync<AppState> state;
    private final String node;
    private final String mode;

    NodeView(DistributedSync<AppState> state, SyncService sync, SampleProperties properties) {
        this.state = state;
        this.node = properties.node();
        this.mode = sync.status().backend().name();
    }

    Versioned<AppState> versioned() {
        return state.versioned();
    }

    StateView latest() {
        return of(state.versioned());
    }

    StateView of(Versioned<AppState> versioned) {
        return new StateView(
                state.topic().name(),
                versioned.value(),
                versioned.present(),
                versioned.version().revision(),
                versioned.version().epoch(),
                state.status().state().name(),
                node,
                mode);
    }

    /** Describes this node, also while it has not loaded the state. */
    Source source() {
        return new Source(node, mode, state.status().state().name());
    }

    record Source(String node, String mode, String status) {}
}
