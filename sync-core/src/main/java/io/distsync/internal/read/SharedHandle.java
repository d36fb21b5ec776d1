package io.distsync.internal.read;

import io.distsync.backend.Subscription;
import io.distsync.internal.context.GrantScopes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One open handle on a whole map that any number of replicas share. It counts them without a reference, so a replica that nobody closes takes no
 * memory. Thread-safe.
 */
final class SharedHandle<V> {

    private record Counted<V>(DefaultMapReplica<V> handle, AtomicLong users) {

        boolean retain() {
            return !handle.isClosed()
                    && !handle.view.hasEnded()
                    && users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        void release() {
            if (users.decrementAndGet() == 0) {
                handle.close();
            }
        }
    }

    private volatile @Nullable Counted<V> current;

    /** Opens a replica on the shared handle. Racing threads may each open a handle, which then closes with its own replicas. */
    DefaultMapReplica<V> newReplica(
            GrantScopes holders, Supplier<DefaultMapReplica<V>> open, Consumer<Subscription> onClose) {
        Counted<V> known = current;
        Counted<V> used = known != null && known.retain() ? known : new Counted<>(open.get(), new AtomicLong(1));
        current = used;
        return new DefaultMapReplica<>(used.handle(), holders, closed -> {
            onClose.accept(closed);
            used.release();
            if (used.handle().isClosed() && used.equals(current)) {
                current = null;
            }
        });
    }
}
