package io.distsync;

import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A recipe's declaration that it owns all topics with one prefix. The {@linkplain Trait traits} of the declaration tell
 * the Spring Boot starter how to trace, measure and reset these topics. A recipe keeps its declaration in a constant,
 * and derives its topic names from it:
 *
 * <pre>{@code
 * private static final TopicOwner OWNER = TopicOwner.declare("ids:", Trait.SHARED_METERS);
 *
 * Topic<IdRange> topic = Topic.of(OWNER.topicName(name), IdRange.class);
 * }</pre>
 *
 * <p>The recipe also names that class in the resource {@code META-INF/distsync/topic-owners} of its jar. The inventory initializes
 * these classes, so it hides and protects the topics even on a node that does not use the recipe.
 *
 * <p>A declaration is never stored or sent to other processes. It applies to all services in this process, because
 * several services may share one store. Instances are immutable, and all methods are thread-safe.
 */
public final class TopicOwner {

    /** A way in which a recipe's topics are treated differently from an application's topics. */
    public enum Trait {

        /**
         * Neither writes nor listener calls are traced. Use it if the recipe writes in the background. The writes of an application's
         * recipe also go ahead of the calls that wait on an overloaded node. With {@link #SHARED_METERS}, commits that only add
         * sequential keys wait as the acquisitions of locks do.
         */
        UNTRACED,

        /** Listener calls are not traced. Use it if the listeners run only the recipe's own code. */
        UNTRACED_LISTENERS,

        /** All topics share one set of meters, tagged {@code prefix*}. Use it if the number of names is unbounded. */
        SHARED_METERS,

        /** The reset between tests keeps the topics. Use it if the running application depends on their entries. */
        KEPT_ON_RESET;

        /** Returns whether the topic has an owner that has declared this trait. */
        public boolean appliesTo(String topic) {
            Optional<TopicOwner> owner = of(topic);
            return owner.isPresent() && owner.get().has(this);
        }
    }

    /** Replaced under the monitor of the class, and never modified. No prefix starts with another one. */
    private static volatile List<TopicOwner> declared = List.of();

    private final String prefix;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    private TopicOwner(String prefix, Trait... traits) {
        this.prefix = prefix;
        this.traits.addAll(Arrays.asList(traits));
    }

    /**
     * Declares the owner of a prefix. Repeating a declaration returns the first one.
     *
     * @param prefix a valid topic name that ends with a colon, such as {@code "lock:"}
     * @throws IllegalArgumentException if the prefix is invalid, or if a different declaration covers any of its topics
     */
    public static synchronized TopicOwner declare(String prefix, Trait... traits) {
        if (!Limits.checkTopic(prefix).endsWith(":")) {
            throw new IllegalArgumentException("the prefix of an owner must end with ':', but is '" + prefix + "'");
        }
        TopicOwner owner = new TopicOwner(prefix, traits);
        for (TopicOwner other : declared) {
            if (prefix.equals(other.prefix) && owner.traits.equals(other.traits)) {
                return other;
            }
            if (prefix.startsWith(other.prefix) || other.prefix.startsWith(prefix)) {
                throw new IllegalArgumentException(owner + " overlaps " + other + "; choose another prefix");
            }
        }
        declared = Stream.concat(declared.stream(), Stream.of(owner)).toList();
        return owner;
    }

    /** Returns the owner whose prefix the topic name has, or nothing if the topic belongs to the application. */
    public static Optional<TopicOwner> of(String topic) {
        for (TopicOwner owner : declared) {
            if (topic.startsWith(owner.prefix)) {
                return Optional.of(owner);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the topic name for a name that a user has chosen. Any text is allowed, and different names yield different
     * topics. A name that is too long or has invalid characters is escaped and followed by its digest.
     *
     * @throws IllegalArgumentException if the name is empty, or needs a digest for which the prefix leaves no room
     */
    public String topicName(String name) {
        return TopicName.of(prefix, name);
    }

    /** Returns the start of all owned topic names, including its final colon. */
    public String prefix() {
        return prefix;
    }

    /** Returns whether the declaration includes the trait. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    @Override
    public String toString() {
        return "TopicOwner[" + prefix + ", " + traits + "]";
    }
}
