package io.distsync.admin;

import io.distsync.SyncService;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.OwnedTargets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists the resources of the whole cluster, and performs and audits the actions of operators. Any node can do both.
 *
 * <p>The kind {@code audit} is always present. It lists the latest 1,000 actions, newest first. All methods block and are
 * thread-safe. An instance holds nothing that needs closing.
 */
public final class SyncAdmin {

    private static final int MAX_TEXT_LENGTH = 2_000;

    private final Map<String, ResourceKind> kinds = new LinkedHashMap<>();
    private final AuditTrail audit;

    private SyncAdmin(SyncService service, Collection<? extends ResourceKind> given, String node) {
        audit = new AuditTrail(service, node);
        given.forEach(this::add);
        add(audit);
    }

    /**
     * Creates an inventory of the given kinds.
     *
     * @throws IllegalArgumentException if two kinds have the same name
     */
    public static SyncAdmin create(SyncService service, Collection<? extends ResourceKind> kinds) {
        return create(service, kinds, "process " + ProcessHandle.current().pid());
    }

    /**
     * Creates an inventory of the given kinds.
     *
     * @param node the name of this node in the audit trail
     * @throws IllegalArgumentException if two kinds have the same name
     */
    public static SyncAdmin create(SyncService service, Collection<? extends ResourceKind> kinds, String node) {
        return new SyncAdmin(service, kinds, node);
    }

    private void add(ResourceKind kind) {
        if (kinds.putIfAbsent(kind.name(), kind) != null) {
            throw new IllegalArgumentException("two kinds of resources are named '" + Text.quote(kind.name()) + "'");
        }
    }

    /** Returns the names of the kinds. */
    public List<String> kinds() {
        return List.copyOf(kinds.keySet());
    }

    /**
     * Returns one page of resources.
     *
     * @throws IllegalArgumentException if the kind is unknown or the cursor is malformed
     */
    public ResourcePage list(String kind, ResourceQuery query) {
        return kind(kind).list(query);
    }

    /**
     * Returns one resource with all its details.
     *
     * @param query selects among the parts of a large resource, such as the entries of a topic
     * @throws IllegalArgumentException if the kind is unknown
     */
    public Optional<Resource> find(String kind, String id, ResourceQuery query) {
        return kind(kind).find(id, query);
    }

    /**
     * Performs an action. The audit trail records it before it starts, and its outcome afterwards. If the store cannot take
     * that record, the action runs anyway, because it may be the remedy. The log of this node has every action.
     *
     * @param actor the name of the operator
     * @param reason the operator's explanation, which may be empty
     * @throws IllegalArgumentException if the action or an argument is unknown or invalid, or a text exceeds 2,000 characters
     * @throws StaleActionException if the target is gone, or differs from the one that the operator saw
     * @throws io.distsync.error.NotAppliedException if the action had no effect for another reason
     * @throws io.distsync.error.OutcomeUnknownException if the action may have had an effect
     */
    public void perform(Action action, String actor, String reason) {
        ResourceKind kind = kind(action.kind());
        if (!action.arguments().isEmpty()) {
            checkArguments(action, kind.argumentsOf(action));
        }
        checkLengths(action, actor, reason);
        audit.record(action, ownerOf(kind, action), actor, reason, () -> kind.perform(action));
    }

    /** A failed read must not prevent the action, which reports a malformed request or an outage itself. */
    private static @Nullable String ownerOf(ResourceKind kind, Action action) {
        try {
            return kind instanceof OwnedTargets targets
                    ? targets.ownerOf(action).orElse(null)
                    : null;
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** A kind would ignore an argument such as {@code dryRun}, and apply the action. */
    private static void checkArguments(Action action, List<String> known) {
        for (String name : action.arguments().keySet()) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("the action '" + Text.quote(action.name()) + "' does not take '"
                        + Text.quote(name) + "'; " + (known.isEmpty() ? "it has no arguments" : "it takes " + known));
            }
        }
    }

    /**
     * Audits work that no kind offers, such as a backup, as {@link #perform} does. Exceptions of the work reach the caller.
     *
     * @param action describes the work; its kind need not exist
     */
    public void audit(Action action, String actor, String reason, Runnable work) {
        checkLengths(action, actor, reason);
        audit.record(action, null, actor, reason, work);
    }

    private static void checkLengths(Action action, String actor, String reason) {
        checkLength("kind", action.kind());
        checkLength("id", action.id());
        checkLength("action", action.name());
        checkLength("target", action.target());
        checkLength("expected", action.expected());
        checkLength("actor", actor);
        checkLength("reason", reason);
        if (!reason.isEmpty() && reason.isBlank()) {
            throw new IllegalArgumentException("reason must not consist of white space");
        }
    }

    private static void checkLength(String name, String text) {
        if (text.length() > MAX_TEXT_LENGTH) {
            throw new IllegalArgumentException(
                    name + " must have at most " + MAX_TEXT_LENGTH + " characters, but has " + text.length());
        }
    }

    private ResourceKind kind(String name) {
        ResourceKind kind = kinds.get(name);
        if (kind == null) {
            throw new IllegalArgumentException(
                    "kind must be one of " + kinds.keySet() + ", but is '" + Text.quote(name) + "'");
        }
        return kind;
    }
}
