package io.distsync.admin;

import static java.util.Objects.requireNonNull;

import io.distsync.internal.message.Text;
import java.util.HashMap;
import java.util.Map;

/**
 * An operator's request to change a resource. It repeats a {@linkplain Resource.Offer offer}, so it cannot affect a successor
 * of the holder or version that the operator saw.
 *
 * @param kind the {@linkplain ResourceKind#name() name of the kind}
 * @param id the id of the resource
 * @param name the verb of the offer
 * @param target the target of the offer
 * @param expected the token or version of the offer
 * @param arguments the arguments by name. They may contain values, so neither the audit trail nor the log has them
 */
public record Action(
        String kind, String id, String name, String target, String expected, Map<String, String> arguments) {

    public Action {
        requireNonNull(kind, "kind");
        requireNonNull(id, "id");
        requireNonNull(name, "name");
        requireNonNull(target, "target");
        requireNonNull(expected, "expected");
        arguments = Map.copyOf(arguments);
    }

    /** Returns the action that accepts an offer of the resource. */
    public static Action of(String kind, Resource resource, Resource.Offer offer) {
        return new Action(kind, resource.id(), offer.name(), offer.target(), offer.expected(), Map.of());
    }

    /** Returns a copy with an additional argument. */
    public Action withArgument(String argument, String value) {
        Map<String, String> all = new HashMap<>(arguments);
        all.put(argument, value);
        return new Action(kind, id, name, target, expected, all);
    }

    /**
     * Returns the value of an argument.
     *
     * @throws IllegalArgumentException if the argument is missing
     */
    public String argument(String argument) {
        String value = arguments.get(argument);
        if (value == null) {
            throw new IllegalArgumentException(
                    "the action '" + Text.quote(name) + "' needs the argument '" + argument + "'");
        }
        return value;
    }

    /** Returns the exception with which a kind refuses a verb that it does not have. */
    public IllegalArgumentException unknown() {
        return new IllegalArgumentException(Text.quote(kind) + " have no action named '" + Text.quote(name) + "'");
    }

    @Override
    public String toString() {
        return Text.quote(name) + " on " + Text.quote(kind) + " '" + Text.quote(id) + "'"
                + (target.isEmpty() ? "" : ", target '" + Text.quote(target) + "'") + ", expecting '"
                + Text.quote(expected) + "'";
    }
}
