package io.distsync.event.internal.append;

import io.distsync.error.RejectedException;
import io.distsync.event.Expected;
import io.distsync.event.internal.format.Tail;
import io.distsync.internal.message.Text;
import io.distsync.lease.Fence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded append.
 *
 * @param expected the expectation of the caller, which a failure reports
 * @param precondition the checks of that expectation
 * @param ids the event ids if the application has chosen them, and otherwise empty
 * @param receiptKey the key that recognises a repetition, if the expectation cannot
 * @param basis the tail on which a command has decided, or {@code null} for a plain append
 */
public record Append(
        String stream,
        Expected expected,
        Precondition precondition,
        List<byte[]> events,
        List<String> ids,
        @Nullable String receiptKey,
        @Nullable Tail basis) {

    /** Exceeds the fixed parts of a chunk and its index item, and also the size of a receipt. */
    private static final int FRAMING_BYTES = 64;

    @Nullable
    Fence fence() {
        return precondition.fence();
    }

    RejectedException reusedId() {
        return new RejectedException("event id '" + Text.quote(ids.get(0)) + "' was already appended to stream '"
                + Text.quote(stream) + "', in a different or trimmed batch");
    }

    /** Returns an upper bound for the payload bytes that this append adds to a commit. */
    public long payloadBytes() {
        long bytes = FRAMING_BYTES;
        for (byte[] event : events) {
            bytes += event.length + 3L * stream.length() + FRAMING_BYTES;
        }
        return bytes;
    }
}
