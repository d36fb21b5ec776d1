package io.distsync.admin;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One item of the inventory, such as a lock or a job.
 *
 * @param id identifies the resource within its kind
 * @param name the name that the application gave it
 * @param details facts in a form that maps directly to JSON: strings, numbers, booleans, and lists and maps of them. A time is
 *     ISO-8601 text, a duration is a number whose key ends in {@code Millis}, and a version or token is text
 * @param problems one sentence for each condition that needs an operator's attention
 * @param actions the actions that are possible now
 */
public record Resource(
        String id, String name, Map<String, Object> details, List<String> problems, List<Offer> actions) {

    public Resource {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        problems = List.copyOf(problems);
        actions = List.copyOf(actions);
    }

    /** Returns a builder for a resource without details, problems and actions. */
    public static Builder builder(String id, String name) {
        return new Builder(id, name);
    }

    /**
     * An action that an operator can take, bound to the state that the operator sees.
     *
     * @param name the verb, such as {@code release}
     * @param target the affected part of the resource, such as a key, or an empty string for the whole resource
     * @param expected the token or version that the target must still have
     * @param arguments the names of the arguments that the operator must supply
     * @param warning the consequences that a confirmation must state
     */
    public record Offer(String name, String target, String expected, List<String> arguments, String warning) {

        public Offer {
            arguments = List.copyOf(arguments);
        }

        /** Creates an offer without arguments. */
        public Offer(String name, String target, String expected, String warning) {
            this(name, target, expected, List.of(), warning);
        }
    }

    /** A builder for a {@link Resource}. */
    public static final class Builder {

        private final String id;
        private final String name;
        private final Map<String, Object> details = new LinkedHashMap<>();
        private final List<String> problems = new ArrayList<>();
        private final List<Offer> actions = new ArrayList<>();

        private Builder(String id, String name) {
            this.id = id;
            this.name = name;
        }

        /** Adds a detail, unless its value is {@code null}. */
        public Builder detail(String key, @Nullable Object value) {
            if (value != null) {
                details.put(key, value);
            }
            return this;
        }

        /** Adds a problem. */
        public Builder problem(String sentence) {
            problems.add(sentence);
            return this;
        }

        /** Adds an action. */
        public Builder offer(Offer action) {
            actions.add(action);
            return this;
        }

        /** Creates the resource. */
        public Resource build() {
            return new Resource(id, name, details, problems, actions);
        }
    }
}
