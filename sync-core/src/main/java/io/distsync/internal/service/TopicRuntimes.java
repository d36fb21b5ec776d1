package io.distsync.internal.service;

import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.internal.collection.NamedObjects;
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

    /** Creates the table. A topic with an initial value stays, because later uses of its name may omit that value. */
    public static NamedObjects<String, TopicRuntime<?>> create(Predicate<Topic<?>> hasInitial) {
        Semaphore ofApplication = NamedObjects.newPins();
        Semaphore ofRecipes = NamedObjects.newPins();
        Semaphore unlimited = new Semaphore(Integer.MAX_VALUE);
        return new NamedObjects<>(runtime -> {
            Semaphore pins = TopicOwner.of(runtime.topic().name()).isPresent()
                    ? ofRecipes
                    : hasInitial.test(runtime.topic()) ? unlimited : ofApplication;
            return runtime.topic().options().idleMillis() == Long.MAX_VALUE ? pins : null;
        });
    }
}
