package io.distsync.event;

import io.distsync.event.internal.format.StoredEvent;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The event types that a projection, an event handler or a subscription needs. The consumer passes over the other
 * events without decoding them, and its checkpoint still advances. Immutable.
 */
public final class EventFilter {

    private static final EventFilter ALL = new EventFilter(null, Set.of(), false);

    private final @Nullable List<Class<?>> classes;
    private final Set<String> ignoredNames;
    private final boolean ignoresUnknown;

    private EventFilter(@Nullable List<Class<?>> classes, Set<String> ignoredNames, boolean ignoresUnknown) {
        this.ignoresUnknown = ignoresUnknown;
        this.classes = classes;
        this.ignoredNames = ignoredNames;
    }

    /** Returns the filter that ignores nothing, so an event of an unknown type stops the consumer. */
    public static EventFilter all() {
        return ALL;
    }

    /**
     * Returns a filter for the instances of the given classes and interfaces. An unknown type name stops the consumer, because it may
     * replace one of these types. An event with an upcaster is decoded, because only the result shows its class.
     *
     * @throws IllegalArgumentException if no class is given
     */
    public static EventFilter only(Class<?>... classes) {
        ArgumentChecks.atLeast("the number of classes in a filter", classes.length, 1);
        return new EventFilter(List.of(classes), Set.of(), false);
    }

    /**
     * Returns a filter that ignores the given {@linkplain RecordedEvent#type() stored type names}, which this node does
     * not need to know. Any other unknown type still stops the consumer.
     */
    public static EventFilter ignoring(String... typeNames) {
        return ALL.andIgnoring(typeNames);
    }

    /** Returns a copy that also {@linkplain #ignoring ignores} the given type names, such as a retired one. */
    public EventFilter andIgnoring(String... typeNames) {
        Set<String> names = new HashSet<>(ignoredNames);
        List.of(typeNames).forEach(name -> names.add(ArgumentChecks.name("type name", name)));
        return new EventFilter(classes, Set.copyOf(names), ignoresUnknown);
    }

    /** Returns a copy for a service that knows only some types. It ignores each unknown name for good, even a new name of a needed type. */
    public EventFilter andIgnoringUnknown() {
        return new EventFilter(classes, ignoredNames, true);
    }

    /** Rejects a class that no event can have, because the consumer would silently receive nothing. */
    EventFilter checkedAgainst(EventTypes<?> types) {
        if (classes != null) {
            classes.forEach(types::requireSubtypeOf);
        }
        return this;
    }

    /** Returns whether the event must be decoded. */
    boolean mayAccept(StoredEvent event, EventTypes<?> types) {
        if (classes == null && ignoredNames.isEmpty() && !ignoresUnknown) {
            return true;
        }
        String name = event.type();
        return !ignoredNames.contains(name)
                && (types.knows(name)
                        ? classes == null || classes.stream().anyMatch(each -> types.mayDecodeTo(name, each))
                        : !ignoresUnknown);
    }

    boolean accepts(RecordedEvent<?> event) {
        return classes == null || classes.stream().anyMatch(each -> each.isInstance(event.data()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EventFilter that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "EventFilter[classes=" + classes + ", ignoredNames=" + ignoredNames + ", ignoresUnknown="
                + ignoresUnknown + "]";
    }

    private List<?> settings() {
        return Arrays.asList(classes, ignoredNames, ignoresUnknown);
    }
}
