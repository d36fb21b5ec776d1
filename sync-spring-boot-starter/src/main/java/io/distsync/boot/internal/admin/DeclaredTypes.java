package io.distsync.boot.internal.admin;

import io.distsync.Topic;
import io.distsync.boot.internal.AnnotatedTypes;
import io.distsync.version.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds the definition of a topic among the {@link Topic} beans and the {@code @SyncTopic} types of the application. Thread-safe. */
public final class DeclaredTypes implements Function<String, Optional<Topic<?>>> {

    private final Supplier<Map<String, Topic<?>>> topics;

    /** The class path is scanned on first use, so that an application without operators does not pay for it at startup. */
    public DeclaredTypes(ApplicationContext context) {
        topics = SingletonSupplier.of(() -> find(context));
    }

    @Override
    public Optional<Topic<?>> apply(String name) {
        return Optional.ofNullable(topics.get().get(name));
    }

    private static Map<String, Topic<?>> find(ApplicationContext context) {
        Map<String, Topic<?>> found = new HashMap<>();
        Set<String> ambiguous = new HashSet<>();
        AnnotatedTypes.find(context, context.getEnvironment(), context).topics().forEach((type, name) -> {
            if (Limits.isTopic(name)
                    && found.put(name, Topic.of(ClassUtils.resolveClassName(type, context.getClassLoader()))) != null) {
                ambiguous.add(name);
            }
        });
        found.keySet().removeAll(ambiguous);
        context.getBeanProvider(Topic.class).forEach(topic -> found.put(topic.name(), topic));
        return found;
    }
}
