package io.distsync.boot.autoconfigure.observation;

import io.distsync.SyncTracing;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates observations for calls, commits and listeners. Recipe topics are excluded, because renewals and hand-offs
 * write to them in the background. An exception from a handler affects only its observation.
 */
final class ObservationSyncTracing implements SyncTracing {

    private static final Logger log = LoggerFactory.getLogger(ObservationSyncTracing.class);

    private static final List<String> RECIPE_PREFIXES = List.of(
            "lock:",
            "held:",
            "semaphore:",
            "counter:leased:",
            "election:",
            "registry:",
            "shards:",
            "projection:",
            "readmodel:");

    /** Appends are observed. The listener of an event store only wakes its readers, and would start a trace per commit. */
    private static final String EVENTS_PREFIX = "events:";

    private final ObservationRegistry registry;

    ObservationSyncTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Span call(String topic, String operation) {
        if (isRecipeTopic(topic)) {
            return Span.NONE;
        }
        UpdateContext context = new UpdateContext(topic, operation);
        Observation observation =
                startOrNoop(() -> Observation.start(null, DefaultConvention.UPDATE, () -> context, registry));
        return new Update(observation, context);
    }

    @Override
    public Span commit(String topic, Span first, int calls) {
        if (!(first instanceof Update update)) {
            return Span.NONE;
        }
        CommitContext context = new CommitContext(topic, calls);
        // Start in the call's scope, because tracers prefer the current span to an explicit parent.
        Observation observation = startOrNoop(() -> update.observation()
                .scoped(() -> Observation.start(null, DefaultConvention.COMMIT, () -> context, registry)));
        return new Commit(observation, context);
    }

    @Override
    public void deliver(String topic, String listener, Map<String, String> headers, Call call) throws Exception {
        if (isRecipeTopic(topic) || topic.startsWith(EVENTS_PREFIX)) {
            call.run();
            return;
        }
        Observation observation = startOrNoop(() -> Observation.start(
                null, DefaultConvention.LISTENER_CALL, () -> new ListenerContext(topic, listener, headers), registry));
        try {
            observation.<Exception>scopedChecked(call::run);
        } finally {
            stop(observation);
        }
    }

    private static boolean isRecipeTopic(String topic) {
        for (String prefix : RECIPE_PREFIXES) {
            if (topic.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static Observation startOrNoop(Supplier<Observation> observation) {
        try {
            return observation.get();
        } catch (RuntimeException e) {
            log.debug("Failed to start an observation", e);
            return Observation.NOOP;
        }
    }

    private static void end(Observation observation, @Nullable Throwable failure) {
        if (failure != null) {
            observation.error(failure);
        }
        stop(observation);
    }

    private static void stop(Observation observation) {
        try {
            observation.stop();
        } catch (RuntimeException e) {
            log.debug("Failed to stop an observation", e);
        }
    }

    private record Update(Observation observation, UpdateContext context) implements Span {

        @Override
        public Map<String, String> headers() {
            Map<String, String> carrier = context.getCarrier();
            return carrier == null ? Map.of() : carrier;
        }

        @Override
        public void end(String outcome, @Nullable Throwable failure) {
            context.end(outcome);
            ObservationSyncTracing.end(observation, failure);
        }
    }

    private record Commit(Observation observation, CommitContext context) implements Span {

        @Override
        public void end(String outcome, @Nullable Throwable failure) {
            context.end(outcome);
            ObservationSyncTracing.end(observation, failure);
        }
    }
}
