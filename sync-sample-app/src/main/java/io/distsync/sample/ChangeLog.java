package io.distsync.sample;

import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Records the latest changes of the shared state, so that a newly opened page can list them. */
@Component
final class ChangeLog {

    private static final Logger log = LoggerFactory.getLogger(ChangeLog.class);
    private static final int CAPACITY = 100;

    private final NodeView view;
    private final Deque<Entry> newestFirst = new ArrayDeque<>(CAPACITY);

    ChangeLog(NodeView view) {
        this.view = view;
    }

    @SyncListener
    void onChange(Versioned<AppState> state) {
        log.debug(
                "Counter at version {} is {}",
                state.version(),
                state.present() ? state.value().counter() : "absent");
        Entry entry = new Entry(view.of(state), Instant.now());
        synchronized (newestFirst) {
            if (newestFirst.size() == CAPACITY) {
                newestFirst.removeLast();
            }
            newestFirst.addFirst(entry);
        }
    }

    List<Entry> newestFirst() {
        synchronized (newestFirst) {
            return List.copyOf(newestFirst);
        }
    }

    /**
     * A change that this node received.
     *
     * @param at the arrival time on this node's clock
     */
    record Entry(StateView state, Instant at) {}
}
