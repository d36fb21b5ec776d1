package io.distsync.admin;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TopicName;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an action.
 *
 * @param owner the holder, leader or instance behind the target, if it is known. Releases before 0.8.0 do not store it
 * @param outcome {@code started}, {@code applied}, {@code not-applied} or {@code unknown}
 */
record AuditRecord(
        long atMillis,
        String actor,
        String node,
        String kind,
        String resource,
        String action,
        String target,
        String expected,
        @Nullable String owner,
        String reason,
        String outcome,
        @Nullable String problem) {

    private static final int MAX_PROBLEM_LENGTH = 500;

    static AuditRecord started(
            long atMillis, String node, Action action, @Nullable String owner, String actor, String reason) {
        return new AuditRecord(
                atMillis,
                actor,
                node,
                action.kind(),
                action.id(),
                action.name(),
                action.target(),
                action.expected(),
                owner,
                reason,
                "started",
                null);
    }

    AuditRecord applied() {
        return ended("applied", null);
    }

    /** Records only the type of an unexpected exception, because its message may contain values. */
    AuditRecord failed(Throwable failure) {
        boolean notApplied = failure instanceof NotAppliedException || failure instanceof IllegalArgumentException;
        String message = notApplied
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
        return ended(
                notApplied ? "not-applied" : "unknown",
                message.substring(0, Math.min(message.length(), MAX_PROBLEM_LENGTH)));
    }

    private AuditRecord ended(String result, @Nullable String cause) {
        return new AuditRecord(
                atMillis, actor, node, kind, resource, action, target, expected, owner, reason, result, cause);
    }

    boolean mentions(String text) {
        return Stream.of(actor, kind, resource, resourceName(), action, target, Objects.toString(owner, ""), reason)
                .anyMatch(field -> field.contains(text));
    }

    /** The id of a lock or a topic may be an escaped name. */
    private String resourceName() {
        return TopicName.given(resource);
    }

    Resource toResource(String id, boolean showValues) {
        return Resource.builder(id, action + " " + resourceName())
                .detail("at", Instant.ofEpochMilli(atMillis).toString())
                .detail("actor", actor)
                .detail("node", node)
                .detail("kind", kind)
                .detail("resource", resourceName())
                .detail("resourceId", resource.equals(resourceName()) ? null : resource)
                .detail("action", action)
                .detail("owner", owner)
                .detail("target", target)
                .detail("expected", expected)
                .detail("reason", reason)
                .detail("outcome", outcome)
                .detail("problem", showValues ? problem : null)
                .build();
    }

    /** Returns one line for the log. */
    String describe() {
        String ofOwner = owner == null ? "" : " of '" + owner + "'";
        return Text.printable("%s on %s '%s', target '%s'%s, expecting '%s', by '%s' because '%s': %s"
                .formatted(action, kind, resourceName(), target, ofOwner, expected, actor, reason, outcome));
    }
}
