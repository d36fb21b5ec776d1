package io.distsync.boot.internal.cache;

import io.distsync.backend.PayloadFormat;
import io.distsync.testsupport.ReleasedJars;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collection;
import java.util.List;
import org.springframework.beans.BeanUtils;

/** Loads the cache format from the jars of a release. The API and the values come from this build. */
final class ReleasedFormatLoader extends URLClassLoader {

    private static final String RELEASED_PACKAGE = "io.distsync.boot.autoconfigure.cache";
    private static final String RELEASED_CORE_PACKAGE = "io.distsync.internal.cache";
    static final List<String> PACKAGES = List.of("io.distsync", "java");

    ReleasedFormatLoader(String release) throws IOException {
        super(new URL[0], ReleasedFormatLoader.class.getClassLoader());
        for (String module : List.of("cache-format", "sync-core")) {
            addURL(ReleasedJars.jar(module, release).toUri().toURL());
        }
    }

    @SuppressWarnings("unchecked") // The released class implements this type.
    PayloadFormat<Object> format() throws ReflectiveOperationException {
        Class<?> trust = loadClass(RELEASED_PACKAGE + ".TrustedClasses");
        Constructor<?> trusting = trust.getDeclaredConstructor(Collection.class, ClassLoader.class);
        return (PayloadFormat<Object>) BeanUtils.instantiateClass(
                loadClass(RELEASED_PACKAGE + ".CacheValueFormat").getDeclaredConstructor(trust),
                BeanUtils.instantiateClass(trusting, PACKAGES, getClass().getClassLoader()));
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(RELEASED_PACKAGE) && !name.startsWith(RELEASED_CORE_PACKAGE)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }
}
