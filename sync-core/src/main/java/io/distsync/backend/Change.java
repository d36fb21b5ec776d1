package io.distsync.backend;

import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One record in the log of a topic.
 *
 * @param version the version that identifies this change
 * @param previousLink the link of the preceding change in the topic, or 0 for the first change of a history
 * @param previous the version of the entry before this change, or {@link Version#ABSENT} if the entry did not exist
 * @param payload the written value; {@code null} for a delete, an expiry, or a write to a topic with a keys-only log,
 *     unless the listener {@linkplain ChangeListener#wantsPayloads asks for it}
 * @param request the request id of the commit, or {@link RequestId#NONE} for an expiry
 * @param index the zero-based position among the changes of the commit
 * @param count the number of changes in the commit
 * @param headers the metadata that the sender attached, see {@link Commit#headers()}
 */
public record Change(
        Version version,
        long previousLink,
        String key,
        Version previous,
        @Nullable Payload payload,
        Cause cause,
        RequestId request,
        int index,
        int count,
        Map<String, String> headers) {

    public Change {
        headers = Map.copyOf(headers);
    }

    /** Creates a change without headers. */
    public Change(
            Version version,
            long previousLink,
            String key,
            Version previous,
            @Nullable Payload payload,
            Cause cause,
            RequestId request,
            int index,
            int count) {
        this(version, previousLink, key, previous, payload, cause, request, index, count, Map.of());
    }

    /** The reason why an entry changed. */
    public enum Cause {
        WRITE,
        DELETE,
        EXPIRED
    }

    /** Returns a copy without the payload, which is the form that a keys-only log holds. */
    public Change withoutPayload() {
        return new Change(version, previousLink, key, previous, null, cause, request, index, count, headers);
    }

    /** Returns a copy with the given headers. */
    public Change withHeaders(Map<String, String> newHeaders) {
        return new Change(version, previousLink, key, previous, payload, cause, request, index, count, newHeaders);
    }

    /** Returns whether this is the last change of its commit. */
    public boolean endsCommit() {
        return index == count - 1;
    }

    /** Returns whether this change removed the entry. */
    public boolean isTombstone() {
        return cause != Cause.WRITE;
    }
}
