package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.testsupport.FieldShapes;
import io.distsync.testsupport.tier.SlowTest;
import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the stored formats that depend on the order of a class's fields with those of each release. */
@SlowTest
class FieldOrderReleaseTest {

    static List<Release> releasesWithCaches() {
        return Release.since("7b9415ca", Library.CORE);
    }

    static List<Release> releasesWithShapes() {
        return Release.since("0.2.0", Library.CORE);
    }

    /** An id has no field names, so another order names another key. */
    @ParameterizedTest
    @MethodSource("releasesWithCaches")
    void cacheKeyHasTheReleasedId(Release release) throws Exception {
        try (URLClassLoader loader = loader(release)) {
            assertThat(FieldShapes.all())
                    .allSatisfy(key -> assertThat(KeyIds.identify(key).text()).isEqualTo(id(release, loader, key)));
        }
    }

    /** A node trusts a cached value or the snapshot of an aggregate only if it was stored with the same shape. */
    @ParameterizedTest
    @MethodSource("releasesWithShapes")
    void typeHasTheReleasedShape(Release release) throws Exception {
        try (URLClassLoader loader = loader(release)) {
            assertThat(FieldShapes.all())
                    .allSatisfy(value -> assertThat(shape(getClass().getClassLoader(), value.getClass()))
                            .isEqualTo(shape(loader, value.getClass())));
        }
    }

    private static URLClassLoader loader(Release release) throws MalformedURLException {
        List<URL> entries = new ArrayList<>();
        for (String entry : release.classPath().split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        assertThat(entries).contains(release.location(Library.CORE).toUri().toURL());
        return new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static Object shape(ClassLoader loader, Class<?> type) throws ReflectiveOperationException {
        Class<?> codec = loader.loadClass("io.distsync.codec.JacksonCodec");
        Object format = codec.getMethod("format", Type.class)
                .invoke(codec.getMethod("create").invoke(null), type);
        return call(call(format, "inspection"), "shape");
    }

    private static Object id(Release release, ClassLoader loader, Object key) throws ReflectiveOperationException {
        Class<?> ids = loader.loadClass(
                release.isAtLeast("0.3.0") ? "io.distsync.cache.internal.key.KeyIds" : "io.distsync.cache.KeyIds");
        if (!release.isAtLeast("0.2.0")) {
            return open(ids.getDeclaredMethod("of", Object.class)).invoke(null, key);
        }
        return call(open(ids.getDeclaredMethod("identify", Object.class)).invoke(null, key), "text");
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return open(target.getClass().getDeclaredMethod(method)).invoke(target);
    }

    private static Method open(Method method) {
        method.setAccessible(true);
        return method;
    }
}
