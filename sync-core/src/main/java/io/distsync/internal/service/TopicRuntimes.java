package io.distsync.internal.service;

import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.internal.collection.NamedObjects;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * The {@link TopicRuntime}s of a service, by topic name.
 *
 * <p>An application may use any number of topics, for example one per order. Only the first runtimes of the application and of the recipes
 * live as long as the service, unless their topic has an idle expiry or is removed. The others live while a map, handle, subscription or
 * pending operation uses them.
 */
public final class TopicRuntimes {

    private TopicRuntimes() {}

    /** Creates the table. The topics with an initial value have their own pins for each type, because later uses of a name may omit that value. */
    public static NamedObjects<String, TopicRuntime<?>> create(Predicate<Topic<?>> hasInitial) {
        Semaphore ofApplication = NamedObjects.newPins();
        Semaphore ofRecipes = NamedObjects.newPins();
        Map<Type, Semaphore> ofTypes = new ConcurrentHashMap<>();
        return new NamedObjects<>(runtime -> {
            Topic<?> topic = runtime.topic();
            Semaphore pins = TopicOwner.of(topic.name()).isPresent()
                    ? ofRecipes
                    : hasInitial.test(topic)
                            ? ofTypes.computeIfAbsent(topic.type(), type -> NamedObjects.newPins())
                            : ofApplication;
            return topic.options().idleMillis() == Long.MAX_VALUE ? pins : null;
        });
    }
}
