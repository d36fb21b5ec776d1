package io.distsync.internal.recipe.node;

import io.distsync.SyncService;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leased entry of this node in the store, and writes it again after a change, an outage or a loss.
 *
 * <p>It uses the backend directly. The entry is no work of the application, so it must not appear in traces and meters. Nothing
 * depends on the lease, so a node need not know exactly when it has ended.
 */
public final class NodeEntry implements AutoCloseable {

    /* Threads. One thread of its own makes the blocking calls. The monitor orders them with close(). */

    public static final String TOPIC = "sync.nodes";

    private static final Logger log = LoggerFactory.getLogger(NodeEntry.class);
    private static final TopicOptions OPTIONS =
            TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS));
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int CHECKS_PER_RENEWAL = 10;

    private final String leaseId = Randomness.uuid().toString();
    private final SyncService service;
    private final StoreAccess store;
    private final Supplier<StoredNode> description;
    private final Scheduler scheduler;
    private @Nullable StoredNode written;
    private @Nullable String key;
    private int checks;
    private boolean closed;

    /** @param scheduler a scheduler that may block. This entry closes it */
    public NodeEntry(SyncService service, Supplier<StoredNode> description, Scheduler scheduler) {
        this.service = service;
        this.store = new StoreAccess(service);
        this.description = description;
        this.scheduler = scheduler;
    }

    /** Starts to write in the background. */
    public void start() {
        scheduler.schedule(this::check, Duration.ZERO);
    }

    /** Writes the entry now, because the caller has emptied the store. */
    public synchronized void rewrite() {
        written = null;
        publish();
    }

    private synchronized void check() {
        if (!closed) {
            publish();
            scheduler.schedule(this::check, CHECK_INTERVAL);
        }
    }

    private void publish() {
        try {
            StoredNode current = description.get();
            if (!closed && (!current.equals(written) || (++checks % CHECKS_PER_RENEWAL == 0 && !renew()))) {
                write(current);
            }
        } catch (RuntimeException e) {
            written = null;
            log.debug("Failed to write the entry of this node", e);
        }
    }

    private boolean renew() {
        Lease lease = new Lease(TOPIC, Objects.requireNonNull(key), leaseId);
        return store.await(service.backend().keepAlive(List.of(lease))).isEmpty();
    }

    private void write(StoredNode node) {
        Version head = head();
        // Several nodes can have one name, such as two applications in one process.
        key = key != null ? key : node.name() + "#" + leaseId.substring(0, 8);
        Payload payload = Payload.ofBytes(
                service.codec().<StoredNode>format(StoredNode.class).encode(node));
        store.commit(
                TOPIC, head, OPTIONS, List.of(), List.of(Mutation.put(key, payload, LeaseRule.set(leaseId, LEASE))));
        written = node;
    }

    private Version head() {
        return store.await(service.backend().read(TOPIC, Selection.none())).head();
    }

    /** Deletes the entry. During an outage, the call does not wait for the store, and the entry expires instead. */
    @Override
    public void close() {
        scheduler.close(); // interrupts a waiting call
        synchronized (this) {
            boolean mayExist = !closed && service.backend().info().unreachableSince() == null;
            closed = true;
            try {
                if (mayExist && key != null) {
                    store.commit(TOPIC, head(), OPTIONS, List.of(), List.of(Mutation.delete(key)));
                }
            } catch (SyncException e) {
                log.debug("Failed to delete the entry of this node", e);
            }
        }
    }
}
