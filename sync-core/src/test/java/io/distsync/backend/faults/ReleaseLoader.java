package io.distsync.backend.faults;

import io.distsync.backend.Payload;
import io.distsync.error.SyncException;
import io.distsync.version.Version;
import java.io.File;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Runs the classes and scripts of a published release in the JVM of a test. The release shares only its dependencies,
 * {@link Version} and the exceptions with this build. Records and enums pass between the two as copies, and
 * interfaces as proxies.
 */
final class ReleaseLoader extends URLClassLoader {

    private static final ClassLoader BUILD = ReleaseLoader.class.getClassLoader();

    ReleaseLoader(Release release) {
        // With the build as its parent, the release would find the scripts of the build.
        super(release.name(), new URL[0], getPlatformClassLoader());
        try {
            for (String entry : release.classPath().split(File.pathSeparator, -1)) {
                addURL(new File(entry).toURI().toURL());
            }
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Calls the only constructor of a test class, which then uses the release. */
    <T> T create(Class<T> type, Class<? extends T> implementation, Object... arguments) {
        Constructor<?> constructor = twin(implementation, this).getDeclaredConstructors()[0];
        Object created = construct(implementation, constructor.getParameterTypes(), arguments, this);
        return type.cast(proxy(created, type, BUILD));
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return isShared(name) ? BUILD.loadClass(name) : super.findClass(name);
    }

    private static boolean isShared(String name) {
        return !name.startsWith("io.distsync.")
                || name.startsWith(SyncException.class.getPackageName())
                || name.equals(Version.class.getName());
    }

    private static @Nullable Object convert(@Nullable Object value, Class<?> declared, ClassLoader target) {
        if (value instanceof Optional<?> optional) {
            return optional.map(each -> convert(each, Object.class, target));
        }
        if (value instanceof List<?> list) {
            return list.stream()
                    .map(each -> convert(each, Object.class, target))
                    .toList();
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, each) -> copy.put(key, convert(each, Object.class, target)));
            return copy;
        }
        if (value == null || isShared(value.getClass().getName())) {
            return value;
        }
        if (value instanceof Enum<?> constant) {
            return Stream.of(twin(constant.getDeclaringClass(), target).getEnumConstants())
                    .filter(each -> ((Enum<?>) each).name().equals(constant.name()))
                    .findAny()
                    .orElseThrow();
        }
        if (value instanceof Payload payload) {
            Method ofBytes = ReflectionSupport.findMethod(twin(Payload.class, target), "ofBytes", byte[].class)
                    .orElseThrow();
            return ReflectionSupport.invokeMethod(ofBytes, null, (Object) payload.bytes());
        }
        if (value instanceof Record) {
            return copy(value, target);
        }
        return declared.isInterface() ? proxy(value, declared, target) : value;
    }

    /** Leaves out the components that a later release has added. */
    private static Object copy(Object record, ClassLoader target) {
        List<RecordComponent> parts = Stream.of(record.getClass().getRecordComponents())
                .limit(twin(record.getClass(), target).getRecordComponents().length)
                .toList();
        return construct(
                record.getClass(),
                parts.stream().map(RecordComponent::getType).toArray(Class<?>[]::new),
                parts.stream()
                        .map(part -> ReflectionSupport.invokeMethod(part.getAccessor(), record))
                        .toArray(),
                target);
    }

    private static Object construct(Class<?> type, Class<?>[] parameters, Object[] arguments, ClassLoader target) {
        try {
            Constructor<?> constructor = twin(type, target).getDeclaredConstructor(twins(parameters, target));
            constructor.setAccessible(true);
            return constructor.newInstance(convertAll(arguments, parameters, target));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object proxy(Object value, Class<?> type, ClassLoader target) {
        ClassLoader source = value.getClass().getClassLoader();
        return Proxy.newProxyInstance(target, new Class<?>[] {twin(type, target)}, (proxy, method, arguments) -> {
            Class<?>[] parameters = twins(method.getParameterTypes(), source);
            Method original = twin(method.getDeclaringClass(), source).getMethod(method.getName(), parameters);
            Object result = ReflectionSupport.invokeMethod(original, value, convertAll(arguments, parameters, source));
            return convert(result, method.getReturnType(), target);
        });
    }

    private static Object[] convertAll(Object[] values, Class<?>[] declared, ClassLoader target) {
        return IntStream.range(0, declared.length)
                .mapToObj(i -> convert(values[i], declared[i], target))
                .toArray();
    }

    private static Class<?>[] twins(Class<?>[] types, ClassLoader target) {
        return Stream.of(types).map(type -> twin(type, target)).toArray(Class<?>[]::new);
    }

    private static Class<?> twin(Class<?> type, ClassLoader target) {
        try {
            return isShared(type.getName()) ? type : Class.forName(type.getName(), false, target);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
