package io.distsync.boot.autoconfigure.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Runs a cached method with only the required dependencies of the starter. */
@FullBuildTest
class MinimalClassPathTest {

    private static final Pattern REQUIRED = Pattern.compile(
            "(test-)?classes|(sync|jackson|caffeine|slf4j-api|jspecify|commons-logging|micrometer-(commons|observation))-.*"
                    + "|spring-(core|beans|context|aop|expression|boot|boot-autoconfigure)-\\d.*");

    @Test
    void annotationsWorkWithoutOptionalLibraries() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (REQUIRED.matcher(new File(entry).getName()).matches()) {
                urls.add(new File(entry).toURI().toURL());
            }
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThat(loader.loadClass(Application.class.getName())
                            .getMethod("callTwice")
                            .invoke(null))
                    .isEqualTo(List.of(1, 1));
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    @EnableCaching
    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class})
    public static class Application {

        private int calls;

        public static List<Integer> callTwice() {
            try (var context = new AnnotationConfigApplicationContext(Application.class)) {
                Application bean = context.getBean(Application.class);
                return List.of(bean.count().join(), bean.count().join());
            }
        }

        @Cacheable("calls")
        public CompletableFuture<Integer> count() {
            return CompletableFuture.completedFuture(++calls);
        }
    }
}
