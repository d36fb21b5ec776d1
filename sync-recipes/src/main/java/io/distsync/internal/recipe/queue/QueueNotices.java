package io.distsync.internal.recipe.queue;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.SyncException;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the holders of a queue that it was changed from outside, by a forced release or a new number of permits. All queues
 * share one topic, so a node needs one subscription for any number of holds. A notice is only a hint to ask the store: a holder
 * that misses it detects a release at its next renewal.
 */
final class QueueNotices {

    private static final Logger log = LoggerFactory.getLogger(QueueNotices.class);

    private static final TopicOwner OWNER =
            TopicPriority.QUEUE.declareOwner("queue-notices:", Trait.UNTRACED, Trait.SHARED_METERS);

    /** A notice stays this long, for the nodes that subscribe after it was posted. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /** The key of a notice is the topic name of its queue, and the value is empty. */
    private static final Topic<String> TOPIC =
            Topic.of(OWNER.topicName("all"), String.class).withIdleExpiry(LIFETIME);

    private QueueNotices() {}

    /** Posts a notice and waits for the store. A failure does not reach the caller, whose change is already applied. */
    static void post(SyncService service, String queue) {
        try (SyncMap<String> notices = service.map(TOPIC)) {
            new StoreAccess(service).requireRoom(TOPIC.name());
            var unused = notices.put(queue, "", LeaseOptions.ttl(LIFETIME));
        } catch (SyncException e) {
            log.debug("Failed to notify the holders of '{}'", queue, e);
        }
    }

    /**
     * Passes the queue of each present and future notice to the listener, which must not block. The subscription bypasses the
     * service, because its state is no matter for the status or the health of the node.
     */
    static Subscription follow(SyncService service, Consumer<String> listener) {
        return service.backend().follow(TOPIC.name(), Version.ABSENT, Scope.entries(), new ChangeListener() {
            @Override
            public void onSnapshot(Page page) {
                page.entries().forEach(notice -> listener.accept(notice.key()));
            }

            @Override
            public void onChanges(List<Change> changes) {
                changes.stream().filter(change -> !change.isTombstone()).forEach(put -> listener.accept(put.key()));
            }

            @Override
            public void onReset(Version from, Version to) {}

            @Override
            public void onState(FeedState state) {}
        });
    }
}
