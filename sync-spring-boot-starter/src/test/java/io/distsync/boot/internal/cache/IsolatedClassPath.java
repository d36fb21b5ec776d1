package io.distsync.boot.internal.cache;

import io.distsync.cache.SyncCaches;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A class loader with the test classes and a part of the libraries of this build. */
final class IsolatedClassPath extends URLClassLoader {

    /** The required dependencies of Spring Boot. */
    static final String BOOT = "(jspecify|commons-logging|micrometer-(commons|observation))-.*"
            + "|spring-(core|beans|context|aop|expression|boot|boot-autoconfigure)-\\d.*";

    /** The starter and its other required dependencies. */
    static final String STARTER =
            "(sync-(core|recipes|spring-boot-starter)|jackson-(annotations|(core|databind)-3)|slf4j-api).*";

    final Set<String> loaded = ConcurrentHashMap.newKeySet();

    /** Takes patterns for the names of jars and modules. */
    IsolatedClassPath(String... libraries) throws IOException {
        super(new URL[0], ClassLoader.getPlatformClassLoader());
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            Path named = path.endsWith("target/classes") ? path.resolve("../..").normalize() : path;
            if (named.toFile().getName().matches("test-classes|" + String.join("|", libraries))) {
                addURL(path.toUri().toURL());
            }
        }
    }

    /** Returns the jar of the recipes, or its classes in a build that ends before the package phase. */
    static Path recipes() throws URISyntaxException {
        return Path.of(SyncCaches.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    }

    static boolean areRecipesPackaged() throws URISyntaxException {
        return Files.isRegularFile(recipes());
    }

    /** Calls the public static method {@code run} of this loader's version of a class. */
    Object run(Class<?> type, String... arguments) throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            return loadClass(type.getName()).getMethod("run", String[].class).invoke(null, (Object) arguments);
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        Class<?> type = super.findClass(name);
        loaded.add(name);
        return type;
    }
}
