package io.distsync.backend.redis.internal.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.State;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Turns the messages and positions of cache stripes into the events of a listener. Any position other than the expected
 * one is a gap. This class performs no I/O and is not thread-safe.
 */
final class StripeTracker {

    private static final long UNKNOWN = -1;

    private final CacheNames names;
    private final CacheStore.Listener listener;
    private final AtomicLongArray recentPositions;
    private final long[] positions = new long[CacheNames.STRIPES];
    private final @Nullable String[] incarnations = new String[CacheNames.STRIPES];
    private final @Nullable State[] states = new State[CacheNames.STRIPES];

    /** @param recentPositions receives each position, for other threads */
    StripeTracker(CacheNames names, CacheStore.Listener listener, AtomicLongArray recentPositions) {
        this.names = names;
        this.listener = listener;
        this.recentPositions = recentPositions;
    }

    /** Prepares for a new subscription. The position of another incarnation proves nothing, even if it is equal. */
    void onSubscribing(int stripe, String incarnation) {
        if (!incarnation.equals(incarnations[stripe])) {
            incarnations[stripe] = incarnation;
            positions[stripe] = UNKNOWN;
        }
        if (states[stripe] != null) {
            report(stripe, State.FEED_DOWN, Duration.ZERO);
        }
    }

    long position(int stripe) {
        return positions[stripe];
    }

    boolean isConnected(int stripe) {
        return states[stripe] == State.CONNECTED;
    }

    void onMessage(int stripe, byte[] message) {
        int header = Double.BYTES;
        if (message.length <= header) {
            listener.onGap(stripe);
            return;
        }
        long position = (long) ByteBuffer.wrap(message).getDouble();
        advance(stripe, positions[stripe] + 1, position);
        for (String name : new String(message, header, message.length - header, US_ASCII).split("\n", -1)) {
            Address key = names.parse(stripe, name);
            if (key == null) {
                listener.onGap(stripe);
            } else if (key.id().isEmpty()) {
                listener.onClear(key.cache(), stripe, position);
            } else {
                listener.onInvalidation(key, position);
            }
        }
    }

    /**
     * Receives a position that was read on the connection of the messages, and therefore after all earlier messages.
     *
     * @param before the result of {@link #position} when the request was sent. If a message has arrived since, that
     *     message has verified the stripe, and may be newer than the reply
     */
    void onPosition(int stripe, long before, long stored) {
        if (positions[stripe] == before || positions[stripe] < stored) {
            advance(stripe, positions[stripe], stored);
        }
        report(stripe, State.CONNECTED, Duration.ZERO);
    }

    private void advance(int stripe, long expected, long position) {
        positions[stripe] = position;
        recentPositions.lazySet(stripe, position);
        if (position != expected) {
            listener.onGap(stripe);
        }
    }

    void report(int stripe, State state, Duration silence) {
        if (states[stripe] != state) {
            states[stripe] = state;
            listener.onState(stripe, state, silence);
        }
    }
}
