package io.distsync.boot.internal.cache;

import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The classes that a stored value may name: classes in trusted packages, declared result types with the types of their
 * fields, and classes that this node has cached itself. No other name reaches a class loader.
 */
public final class TrustedClasses {

    /* Threads. The class is thread-safe. A read that races with the trust in its class counts as a miss. */

    private final List<String> prefixes;
    private final @Nullable ClassLoader loader;
    private final Map<String, Class<?>> classes = new ConcurrentHashMap<>();
    private final Set<Type> visited = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> services = ConcurrentHashMap.newKeySet();

    public TrustedClasses(Collection<String> packages, @Nullable ClassLoader loader) {
        this.prefixes = packages.stream().map(name -> name + ".").toList();
        this.loader = loader;
    }

    /** Trusts the result type of a cached method, and the constants of its class. */
    public void trustResultOf(Method method) {
        trust(method.getGenericReturnType());
        if (!services.contains(method.getDeclaringClass())) {
            services.add(method.getDeclaringClass());
        }
    }

    /** Starts a search for the constants in one value. */
    ConstantSearch constants() {
        return new ConstantSearch(services);
    }

    /** Trusts a type that comes from the application's code, with its type arguments and its field types. */
    public void trust(Type type) {
        if (visited.contains(type) || !visited.add(type)) {
            return;
        }
        if (type instanceof Class<?> raw) {
            trustClass(raw);
        } else if (type instanceof ParameterizedType generic) {
            trust(generic.getRawType());
            Stream.of(generic.getActualTypeArguments()).forEach(this::trust);
        } else if (type instanceof WildcardType wildcard) {
            Stream.of(wildcard.getUpperBounds()).forEach(this::trust);
        }
    }

    private void trustClass(Class<?> type) {
        classes.put(type.getName(), type);
        if (type.isArray()) {
            trust(type.getComponentType());
        } else if (!Classes.isJdk(type)) {
            try {
                trustMembers(type);
            } catch (TypeNotPresentException | LinkageError ignored) {
                // A field refers to an optional library that is absent, so no value can contain that type.
            }
        }
    }

    private void trustMembers(Class<?> type) {
        Fields.of(type).stream()
                .filter(field -> !Fields.isTransient(field))
                .forEach(field -> trust(field.getGenericType()));
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::trust);
        }
    }

    /**
     * Returns the class with a stored name.
     *
     * @throws IllegalArgumentException if the class is missing or not trusted
     */
    Class<?> resolve(String name) {
        Class<?> type = classes.get(name);
        if (type != null) {
            return type;
        }
        if (prefixes.stream().noneMatch(name::startsWith)) {
            throw new IllegalArgumentException("the class " + name + " is not in sync.cache.trusted-packages");
        }
        return ClassUtils.resolveClassName(name, loader);
    }
}
