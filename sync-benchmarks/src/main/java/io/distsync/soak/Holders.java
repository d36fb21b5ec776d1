package io.distsync.soak;

import io.distsync.lease.FencingToken;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holders of one lock, semaphore or election. All holders run in this process, so overlapping validity is
 * observable.
 */
final class Holders {

    /*
     * Threads. Each holder enters after acquiring and leaves before releasing, on its own thread and under the monitor.
     * An invalid holder never becomes valid again. Therefore, all holders that enter() finds valid were valid together
     * at the start of the call.
     */

    private final String name;
    private final int limit;
    private final List<Holder> holders = new ArrayList<>();
    private @Nullable FencingToken newest;

    /**
     * A holder.
     *
     * @param shared whether the holder may coexist with any number of other shared holders
     */
    record Holder(BooleanSupplier valid, boolean shared, int weight) {}

    Holders(String name, int limit) {
        this.name = name;
        this.limit = limit;
    }

    String name() {
        return name;
    }

    /**
     * Records an acquisition.
     *
     * @param token the fencing token of an exclusive holder, or {@code null} to skip the token check
     * @return a description of the violation, or {@code null}
     */
    synchronized @Nullable String enter(Holder holder, @Nullable FencingToken token) {
        holders.removeIf(other -> !other.valid.getAsBoolean());
        String violation = null;
        if (token != null && newest != null && token.compareTo(newest) <= 0 && holder.valid.getAsBoolean()) {
            violation =
                    name + " was granted with token " + token + ", although token " + newest + " was granted before";
        }
        if (token != null && (newest == null || token.compareTo(newest) > 0)) {
            newest = token;
        }
        int taken = holders.stream()
                .filter(other -> !(holder.shared && other.shared))
                .mapToInt(Holder::weight)
                .sum();
        if (taken + holder.weight > limit && holder.valid.getAsBoolean()) {
            violation = name + " has " + (taken + holder.weight) + " valid holders, but the limit is " + limit;
        }
        holders.add(holder);
        return violation;
    }

    synchronized void leave(Holder holder) {
        holders.remove(holder);
    }

    /** Returns the number of valid holders. */
    synchronized int valid() {
        holders.removeIf(other -> !other.valid.getAsBoolean());
        return holders.size();
    }
}
