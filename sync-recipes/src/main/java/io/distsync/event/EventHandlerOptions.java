package io.distsync.event;

import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.message.Ranges;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of an {@link EventHandler}. The start applies only when the cluster first sees the handler's name; afterwards
 * the handler continues at its checkpoint. By default, a handler receives all event types, and a failing event stops it
 * after a day. Immutable; the {@code with} methods return copies.
 */
public final class EventHandlerOptions {

    private static final Duration LONGEST_STAGE = Duration.ofMinutes(5);

    private final @Nullable Version start;
    private final ProjectionOptions processing;
    private final boolean hasRetryTime;
    private final int concurrency;

    private EventHandlerOptions(
            @Nullable Version start, ProjectionOptions processing, boolean hasRetryTime, int concurrency) {
        this.concurrency = concurrency;
        this.hasRetryTime = hasRetryTime;
        this.start = start;
        this.processing = processing;
    }

    /**
     * Returns options for a handler of the events that are appended after its first definition. For a bean, these are
     * the events after the creation of the {@link EventStore} bean. If the store is unavailable at that moment, the
     * handler later finds its start by the {@linkplain RecordedEvent#time() times} of the events.
     */
    public static EventHandlerOptions fromNow() {
        return new EventHandlerOptions(null, ProjectionOptions.defaults(), false, 1);
    }

    /** Returns options for a handler that starts with the oldest retained event. */
    public static EventHandlerOptions fromBeginning() {
        return after(Version.ABSENT);
    }

    /** Returns options for a handler that starts after the position of an event, such as the checkpoint of its predecessor. */
    public static EventHandlerOptions after(Version position) {
        return new EventHandlerOptions(
                Objects.requireNonNull(position, "position"), ProjectionOptions.defaults(), false, 1);
    }

    /** Returns a copy with the reaction to an event that has failed for the whole retry time. */
    public EventHandlerOptions withFailurePolicy(FailurePolicy value) {
        return new EventHandlerOptions(start, processing.withFailurePolicy(value), hasRetryTime, concurrency);
    }

    /**
     * Returns a copy with another {@linkplain ProjectionOptions#withRetryTime retry time}, from 0 to 1 day. With {@link
     * FailurePolicy#STOP}, the default is a day, so that the handler outlasts an outage of its receiver. Otherwise it is 30 seconds.
     */
    public EventHandlerOptions withRetryTime(Duration value) {
        return new EventHandlerOptions(start, processing.withRetryTime(value), true, concurrency);
    }

    /**
     * Returns a copy with another {@linkplain ProjectionOptions#withStallTime stall time}, for effects that may take longer than 30 seconds.
     */
    public EventHandlerOptions withStallTime(Duration value) {
        return new EventHandlerOptions(start, processing.withStallTime(value), hasRetryTime, concurrency);
    }

    /** Returns a copy that handles only some event types. */
    public EventHandlerOptions withFilter(EventFilter value) {
        return new EventHandlerOptions(start, processing.withFilter(value), hasRetryTime, concurrency);
    }

    /**
     * Returns a copy for an {@linkplain EventStore#asyncHandler asynchronous handler} that has several events in flight, at most
     * one for each stream. The events of a stream stay in order, and those of different streams complete in any order. The
     * checkpoint passes an event only after all earlier events, so a change of the owner can repeat this many more.
     *
     * @param value the number of consecutive events after the checkpoint that the handler may start, from 1 to 500. The default is 1
     */
    public EventHandlerOptions withConcurrency(int value) {
        return new EventHandlerOptions(
                start, processing, hasRetryTime, Ranges.check("concurrency", value, 1, StoreCursor.MAX_PAGE_EVENTS));
    }

    int concurrency() {
        return concurrency;
    }

    /** Returns {@code null} for a handler that starts now. */
    @Nullable
    Version start() {
        return start;
    }

    ProjectionOptions processing() {
        return hasRetryTime || processing.policy() != FailurePolicy.STOP
                ? processing
                : processing.withRetryTime(ProjectionOptions.MAX_RETRY_TIME);
    }

    /** Returns the time after which an incomplete stage counts as failed. */
    Duration stageLimit() {
        Duration limit = Collections.min(List.of(processing().retryTime(), LONGEST_STAGE));
        return Collections.max(List.of(limit, processing.stallTime()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EventHandlerOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "EventHandlerOptions[start=" + start + ", processing=" + processing + ", concurrency=" + concurrency
                + "]";
    }

    private List<?> settings() {
        return Arrays.asList(start, processing, hasRetryTime, concurrency);
    }
}
