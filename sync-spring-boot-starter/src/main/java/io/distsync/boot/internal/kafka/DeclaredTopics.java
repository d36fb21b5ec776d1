package io.distsync.boot.internal.kafka;

import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.AnnotatedTypes;
import io.distsync.boot.internal.injection.TopicFailures;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.beans.factory.ObjectProvider;

/**
 * The topics that an application declares through {@link Topic} beans, {@link SyncTopic} types and properties. All
 * nodes must agree on this set. It therefore depends on the application's classes, not on the topics that a node
 * actually uses.
 *
 * @param names the topic names in alphabetical order
 */
record DeclaredTopics(Set<String> names) {

    /**
     * Collects the topic names from all sources.
     *
     * @param configured the names from properties, already validated
     * @throws SyncConfigurationException if an annotated type has an invalid topic name
     */
    static DeclaredTopics of(ObjectProvider<Topic<?>> topics, AnnotatedTypes types, Collection<String> configured) {
        Set<String> names = new TreeSet<>(configured);
        topics.stream().map(Topic::name).forEach(names::add);
        types.topics().forEach((type, name) -> names.add(TopicFailures.checkName(name, "@SyncTopic on " + type)));
        return new DeclaredTopics(names);
    }
}
