package io.distsync.internal.service;

import io.distsync.TopicOwner;
import io.distsync.internal.collection.NamedObjects;
import java.util.concurrent.Semaphore;

/**
 * The {@link TopicRuntime}s of a service, by topic name.
 *
 * <p>An application may use any number of topics, for example one per order. Only the first runtimes of the application and of the recipes
 * live as long as the service, unless their topic has an idle expiry or is removed. The others live while a map, handle, subscription or
 * pending operation uses them.
 */
public final class TopicRuntimes {

    private TopicRuntimes() {}

    public static NamedObjects<String, TopicRuntime<?>> create() {
        Semaphore ofApplication = NamedObjects.newPins();
        Semaphore ofRecipes = NamedObjects.newPins();
        return new NamedObjects<>(runtime -> {
            Semaphore pins = TopicOwner.of(runtime.topic().name()).isPresent() ? ofRecipes : ofApplication;
            return runtime.topic().options().idleMillis() == Long.MAX_VALUE ? pins : null;
        });
    }
}
