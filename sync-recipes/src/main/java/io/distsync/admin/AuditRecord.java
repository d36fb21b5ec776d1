package io.distsync.admin;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TopicName;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an action.
 *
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
        String reason,
        String outcome,
        @Nullable String problem) {

    private static final int MAX_PROBLEM_LENGTH = 500;

    static AuditRecord started(long atMillis, String node, Action action, String actor, String reason) {
        return new AuditRecord(
                atMillis,
                actor,
                node,
                action.kind(),
                action.id(),
                action.name(),
                action.target(),
                action.expected(),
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
        return new AuditRecord(atMillis, actor, node, kind, resource, action, target, expected, reason, result, cause);
    }

    boolean mentions(String text) {
        return Stream.of(actor, kind, resource, resourceName(), action, target, reason)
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
                .detail("target", target)
                .detail("expected", expected)
                .detail("reason", reason)
                .detail("outcome", outcome)
                .detail("problem", showValues ? problem : null)
                .build();
    }

    /** Returns one line for the log. */
    String describe() {
        return Text.printable("%s on %s '%s', target '%s', expecting '%s', by '%s' because '%s': %s"
                .formatted(action, kind, resourceName(), target, expected, actor, reason, outcome));
    }
}
