package io.distsync.boot.autoconfigure.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the same requests on WebFlux. Only this test loads WebFlux, because it would change the beans of the other tests. */
@FullBuildTest
class ReactiveJobsEndpointTest extends SyncJobsEndpointTest {

    private static final Path JARS = Path.of("target/webflux");

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
        assumeTrue(Files.isDirectory(JARS), "the profile 'full' copies WebFlux");
        URL[] jars = {url("spring-webflux.jar"), url("spring-boot-webflux.jar"), url("spring-boot-http-codec.jar")};
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new URLClassLoader(jars, original));
        try {
            ConfigurableApplicationContext context = application
                    .web(WebApplicationType.REACTIVE)
                    .properties("spring.cloud.loadbalancer.enabled=false")
                    .run();
            assertThat(context.containsBean("webEndpointReactiveHandlerMapping"))
                    .isTrue();
            return context;
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    private static URL url(String jar) throws IOException {
        return JARS.resolve(jar).toUri().toURL();
    }
}
