package io.distsync.backend.redis;

import io.distsync.internal.message.Text;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The outbox of one slot, as its last poll found it.
 *
 * @param waiting the number of commits
 * @param watched a waiting member whose time in the outbox the node measures, or the empty text
 * @param watchedSinceMillis the time of the first poll that returned this member, by the server's clock
 */
record OutboxBacklog(
        long waiting, long bytes, long limitBytes, String watched, long watchedSinceMillis, long polledMillis) {

    static final OutboxBacklog EMPTY = new OutboxBacklog(0, 0, 0, "", 0, 0);

    private static final Duration LONGEST_NORMAL_WAIT = Duration.ofSeconds(30);

    OutboxBacklog afterPoll(long nowMillis, long waiting, long bytes, long limitBytes, String watched) {
        long since = !watched.isEmpty() && watched.equals(this.watched) ? watchedSinceMillis : nowMillis;
        return new OutboxBacklog(waiting, bytes, limitBytes, watched, since, nowMillis);
    }

    /** Describes a backlog that is large or old, or returns {@code null}. */
    @Nullable
    String problem() {
        if (bytes > limitBytes / 2) {
            return "the outbox uses " + bytes + " of its " + limitBytes + " bytes, and drops commits when it is full";
        }
        Duration waited = Duration.ofSeconds((polledMillis - watchedSinceMillis) / 1_000);
        return waited.compareTo(LONGEST_NORMAL_WAIT) < 0
                ? null
                : "a commit has waited in the outbox for at least " + Text.of(waited);
    }
}
