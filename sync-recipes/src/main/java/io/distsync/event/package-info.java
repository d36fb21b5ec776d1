/**
 * Event streams, commands and projections. Start at {@link io.distsync.event.EventStore}.
 *
 * <p>Read the implementation in this order:
 *
 * <ol>
 *   <li>{@code EventStore} appends through the {@code Appender}, which follows an {@code AppendPlan}. A
 *       {@code StoreCursor} reads, and detects lost events.
 *   <li>{@code Aggregates} runs a {@code Decider} on the state from the {@code AggregateLoader}. {@code SnapshotWriter}
 *       stores that state.
 *   <li>{@code Projector} runs a {@code Projection}. {@code GenerationWriter} applies the events to a
 *       {@code ReadModel}, and {@code Progress} and {@code StallClock} say why it has stopped.
 *   <li>{@code EventHandler} uses the same parts, with {@code SideEffects}, {@code AwaitedAction} and
 *       {@code HandlerStart}.
 *   <li>{@code Upgrader} and {@code Rollback} change the version in the {@code ProjectionRecord}.
 *   <li>{@code Trimmer}, {@code StreamDeleter} and {@code Erasures} remove events.
 * </ol>
 */
@NullMarked
package io.distsync.event;

import org.jspecify.annotations.NullMarked;
