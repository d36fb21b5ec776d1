package io.distsync.boot.autoconfigure.observation;

import io.distsync.SyncTracing;
import io.distsync.TopicOwner.Trait;
import io.distsync.internal.recipe.RunState;
import io.distsync.job.JobRun;
import io.distsync.job.JobTask;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates observations for calls, commits, listeners and jobs, unless the owner of the topic excludes them with a {@link
 * Trait}. An exception from a handler affects only its observation.
 */
final class ObservationSyncTracing implements SyncTracing {

    private static final Logger log = LoggerFactory.getLogger(ObservationSyncTracing.class);

    private final ObservationRegistry registry;

    ObservationSyncTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Span call(String topic, String operation) {
        if (Trait.UNTRACED.appliesTo(topic)) {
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
        if (Trait.UNTRACED.appliesTo(topic) || Trait.UNTRACED_LISTENERS.appliesTo(topic)) {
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

    /** Returns a task that runs the given one in an observation. */
    JobTask observed(JobTask task) {
        return run -> {
            JobContext context = new JobContext(run);
            Observation observation =
                    startOrNoop(() -> Observation.start(null, DefaultConvention.JOB_ATTEMPT, () -> context, registry));
            Throwable failure = null;
            try {
                observation.<Exception>scopedChecked(() -> task.run(run));
            } catch (Throwable e) {
                failure = e;
                throw e;
            } finally {
                context.end(outcome(run, failure));
                end(observation, failure);
            }
        };
    }

    private static String outcome(JobRun run, @Nullable Throwable failure) {
        if (!run.isValid()) {
            return "aborted";
        }
        if (failure != null) {
            return run instanceof RunState state && state.isDraining() ? "aborted" : "failed";
        }
        return run instanceof RunState state && state.isSkipped() ? "skipped" : "succeeded";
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
