package io.distsync.internal.deployment;

import io.distsync.backend.SyncBackend;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ways in which the code or the settings of this node disagree with its store. Each component compares its declaration with data
 * that it reads anyway, and reports a difference here. This class logs it once and lists it for operators. It performs no I/O, and is
 * thread-safe.
 */
public final class Disagreements {

    /** Bounds the memory and the log if names are dynamic. One kind cannot displace another. */
    static final int MAX_PER_KIND = 20;

    private static final Logger log = LoggerFactory.getLogger(Disagreements.class);

    /** The subject of a declaration. */
    public enum Kind {
        SEMAPHORE,
        SNAPSHOT,
        JOB,
        CACHE,
        MODE,
        BROADCAST,
        RESTORE
    }

    private record Subject(Kind kind, String name) {}

    private final Map<Subject, String> messages = new LinkedHashMap<>();

    private Disagreements() {}

    /** Returns the disagreements of the node that uses this backend, or a wrapper of it. */
    public static Disagreements of(@Nullable SyncBackend backend) {
        return NodeState.of(backend).part(Disagreements.class, Disagreements::new);
    }

    /**
     * Lists and logs a disagreement, unless it is already listed.
     *
     * @param message states the difference, its effect and the remedy. It contains no stored values
     */
    public void report(Kind kind, String name, String message) {
        if (add(kind, name, message)) {
            LogEvent.DEPLOYMENT_DISAGREES
                    .on(log)
                    .log("This deployment disagrees with the store: {}", Text.printable(message));
        }
    }

    /** Lists a disagreement without logging it, and returns whether it is new. */
    public synchronized boolean add(Kind kind, String name, String message) {
        return messages.keySet().stream().filter(each -> each.kind() == kind).count() < MAX_PER_KIND
                && messages.putIfAbsent(new Subject(kind, name), message) == null;
    }

    /** Removes a disagreement that has ended. */
    public synchronized void resolve(Kind kind, String name) {
        messages.remove(new Subject(kind, name));
    }

    /** Returns the messages, the oldest first. */
    public synchronized List<String> messages() {
        return List.copyOf(messages.values());
    }
}
