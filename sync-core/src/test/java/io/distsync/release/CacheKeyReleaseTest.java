package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.testsupport.FieldShapes;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the ids of keys with those of each release. An id has no field names, so another order names another key. */
class CacheKeyReleaseTest {

    static List<Release> releases() {
        return Release.since("7b9415ca", Library.CORE);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void idHasTheReleasedFieldsInTheReleasedOrder(Release release) throws Exception {
        URL[] jar = {release.location(Library.CORE).toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            assertThat(FieldShapes.all())
                    .allSatisfy(key -> assertThat(KeyIds.identify(key).text()).isEqualTo(id(release, loader, key)));
        }
    }

    private static Object id(Release release, ClassLoader loader, Object key) throws ReflectiveOperationException {
        Class<?> ids = loader.loadClass(
                release.isAtLeast("0.3.0") ? "io.distsync.cache.internal.key.KeyIds" : "io.distsync.cache.KeyIds");
        if (!release.isAtLeast("0.2.0")) {
            return open(ids.getDeclaredMethod("of", Object.class)).invoke(null, key);
        }
        Object id = open(ids.getDeclaredMethod("identify", Object.class)).invoke(null, key);
        return open(id.getClass().getMethod("text")).invoke(id);
    }

    private static Method open(Method method) {
        method.setAccessible(true);
        return method;
    }
}
