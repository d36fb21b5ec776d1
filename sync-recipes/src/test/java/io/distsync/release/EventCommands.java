package io.distsync.release;

import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands for event stores. Each event carries an amount, and each store has one projection that sums them. */
interface EventCommands {

    /** An event that fails in the projection, which parks it. */
    long POISON = -1;

    /** The number of events after which a command stores a snapshot. */
    int SNAPSHOT_INTERVAL = 5;

    /** A recorded event. The details describe all its other fields. */
    record Event(String stream, long number, Version position, long amount, String details) {}

    /** An aggregate, and the number of events that were replayed to load it. */
    record Loaded(long sum, long version, long replayed) {}

    /** The stored state of a projection. */
    record Progress(String state, long generation, Version checkpoint, List<Version> parked) {}

    /** Appends events with the amount 1, and returns false if the stream has another version. */
    boolean appendEvents(String store, String stream, long expectedVersion, int count);

    /** Appends an event with a fence, and returns false if it is stale. Release 7b9415ca lacks this command. */
    boolean appendFenced(String store, String stream, long token);

    /** Appends an event with an id and metadata, unless the store remembers the id. Returns the event's position. */
    Version appendOnce(String store, String stream, String id, long amount);

    /** Appends events with the amount 1 to several streams concurrently, so that the streams share their entries. */
    void appendToStreams(String store, List<String> streams, int rounds);

    List<Event> allEvents(String store);

    /** Reads a stream forwards and backwards, and fails if the results differ. */
    List<Event> streamEvents(String store, String stream);

    void subscribe(String store);

    /** Subscribes to one stream instead. */
    void subscribeToStream(String store, String stream);

    List<Event> receivedEvents(String store);

    /** Handles a command that causes one event, and returns whether the store remembered the command. */
    boolean handle(String store, String stream, String commandId, long amount);

    Loaded load(String store, String stream);

    void erase(String store, String stream, long number);

    /** Replaces an event by one with the given amount. Release 7b9415ca lacks this command. */
    void redact(String store, String stream, long number, long amount);

    /** Release 7b9415ca lacks this command. */
    void deleteStream(String store, String stream);

    void trim(String store, Version position);

    void startProjection(String store, Duration lease);

    /** Starts version 2 of the projection, which adds each amount ten times and stops at {@link #POISON}. Release 7b9415ca lacks this command. */
    void startSecondVersion(String store, Duration lease);

    void closeProjection(String store);

    /** Skips the failed event. */
    void skipInProjection(String store);

    void stopProjection(String store);

    void resumeProjection(String store);

    void rebuildProjection(String store);

    Progress progress(String store);

    @Nullable
    String projectionOwner(String store);

    /** Returns the sum of each stream in the read model. */
    Map<String, Long> projected(String store);

    /** Returns the positions of the events that this node has applied to the read model. */
    List<Version> projectedHere(String store);
}
