package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The consumers of a {@code View}: those that wait to start, and the buffers of the others. The monitor of the view's group guards them. */
final class ViewConsumers<T> {

    /** A consumer that waits for its first step, at its registration or after an overflow. */
    interface Starter<T> extends Buffer.Reader {

        /** Returns whether the consumer can start at the present position, or before the given change. */
        boolean isDue(@Nullable Change next);

        /** Takes a place at the end of the buffer, after these steps. */
        void start(List<Step<T>> first);
    }

    private final ServiceContext context;
    private final TopicFormat<T> format;
    private final BiFunction<Starter<T>, @Nullable Change, @Nullable List<Step<T>>> firstSteps;
    private final List<Starter<T>> starters = new ArrayList<>();

    /** The consumers of the state have their own buffer, so that changes of other keys neither wake them nor make them overflow. */
    private @Nullable Buffer<T> states;

    private @Nullable Buffer<T> commits;

    /** @param firstSteps returns the steps with which a consumer starts before a change, or {@code null} if it must wait */
    ViewConsumers(
            ServiceContext context,
            TopicFormat<T> format,
            BiFunction<Starter<T>, @Nullable Change, @Nullable List<Step<T>>> firstSteps) {
        this.context = context;
        this.format = format;
        this.firstSteps = firstSteps;
    }

    Buffer<T> buffer(StepMode stepMode) {
        if (stepMode.isForState()) {
            states = states == null ? new Buffer<>(context, format) : states;
            return states;
        }
        commits = commits == null ? new Buffer<>(context, format) : commits;
        return commits;
    }

    /** Returns the buffer of the consumers of entries, if there are any. */
    @Nullable
    Buffer<T> commits() {
        return commits;
    }

    /** Starts a consumer as soon as both it and the view are ready. */
    void enqueue(Starter<T> starter) {
        if (!tryStart(starter, null)) {
            starters.add(starter);
        }
    }

    void startDue(@Nullable Change next) {
        if (!starters.isEmpty()) {
            starters.removeIf(starter -> {
                boolean started = tryStart(starter, next);
                if (started) {
                    starter.wake();
                }
                return started;
            });
        }
    }

    private boolean tryStart(Starter<T> starter, @Nullable Change next) {
        List<Step<T>> first = firstSteps.apply(starter, next);
        if (first != null) {
            starter.start(first);
        }
        return first != null;
    }

    void remove(Starter<T> consumer) {
        starters.remove(consumer);
        states = states == null ? null : states.without(consumer);
        commits = commits == null ? null : commits.without(consumer);
    }

    void append(Step<T> step, long heldBytes) {
        buffers().forEach(buffer -> buffer.append(step, heldBytes));
    }

    void appendState(Step.Commit<T> step, Change change) {
        if (states != null) {
            states.appendState(step, change);
        }
    }

    void onReplaced() {
        buffers().forEach(Buffer::onReplaced);
    }

    void publish() {
        if (states != null) {
            states.publish();
        }
        if (commits != null) {
            commits.publish();
        }
    }

    private Stream<Buffer<T>> buffers() {
        return Stream.of(states, commits).filter(Objects::nonNull);
    }
}
