package io.distsync.backend.redis.internal.script;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.error.RejectedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses the replies of the scripts that {@code RedisStoreAdmin} runs, under the rules of {@link Replies}. */
public final class AdminReplies {

    private AdminReplies() {}

    public static Optional<TopicDetails> details(String topic, List<?> reply) {
        Replies.requireKind("D", topic, reply);
        if (reply.size() == 1) {
            return Optional.empty();
        }
        Version head = Replies.version(reply, 1);
        Version oldest = Replies.version(reply, 2);
        long idleMillis = Replies.number(reply, 6);
        TopicOptions options = new TopicOptions(
                parseRetention(Replies.text(reply, 8)).orElseGet(() -> retention(oldest, head)),
                Replies.number(reply, 7) == 1,
                idleMillis > 0 ? idleMillis : Long.MAX_VALUE);
        return Optional.of(new TopicDetails(
                head, oldest, Replies.number(reply, 3), Replies.number(reply, 4), Replies.number(reply, 5), options));
    }

    private static Optional<Retention> parseRetention(String stored) {
        String[] numbers = stored.split(" ", 2);
        try {
            long changes = Long.parseLong(numbers[0]);
            return Optional.of(new Retention(
                    changes == 0 ? Long.MAX_VALUE : changes, numbers.length > 1 ? Long.parseLong(numbers[1]) : 0));
        } catch (IllegalArgumentException missingOrDamaged) {
            return Optional.empty();
        }
    }

    /** Earlier releases do not store the retention. This one keeps the present log even after the largest commit. */
    private static Retention retention(Version oldest, Version head) {
        return oldest.revision() == 0
                ? Retention.everything()
                : Retention.changes(Math.max(0, head.revision() - oldest.revision()) + Limits.MAX_MUTATIONS);
    }

    public static TimedPage timedPage(String topic, List<?> reply) {
        Page page = Replies.read(topic, reply);
        List<?> times = Replies.list(reply, 2);
        Map<String, Long> remaining = new HashMap<>();
        for (int i = 0; i < times.size(); i += 2) {
            remaining.put(KeyEncoding.decode(Replies.bytes(times, i)), Replies.number(times, i + 1));
        }
        return new TimedPage(page, remaining);
    }

    public static FenceListing fences(String topic, List<?> reply) {
        if (Replies.kind(topic, reply).equals("N")) {
            throw denied("HSCAN", Replies.text(reply, 1));
        }
        String next = Replies.text(reply, 1);
        List<?> found = Replies.list(reply, 2);
        Map<String, Version> tokens = new HashMap<>();
        for (int i = 0; i < found.size(); i += 2) {
            String field = KeyEncoding.decode(Replies.bytes(found, i));
            tokens.put(field.substring(1), Replies.version(found, i + 1));
        }
        return new FenceListing(tokens, next.equals(ScanCursor.BOUNDARY) ? null : next);
    }

    public static RejectedException denied(String command, String reason) {
        return new RejectedException("Redis refuses " + command + ", which the inventory, backups and restores need;"
                + " permit this command for the user: " + reason);
    }

    /** Returns whether the script applied the part. */
    public static boolean loaded(String topic, List<?> reply) {
        if (Replies.kind(topic, reply).equals("R")) {
            throw new RejectedException("topic '" + topic + "': " + Replies.text(reply, 1));
        }
        return Replies.number(reply, 1) == 1;
    }
}
