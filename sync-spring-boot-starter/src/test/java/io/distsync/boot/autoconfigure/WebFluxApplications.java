package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.Machine;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts applications on WebFlux. The class path lacks WebFlux, because it would change the beans of the other tests. */
public final class WebFluxApplications {

    private static final Path JARS = Path.of("target/webflux");

    private WebFluxApplications() {}

    public static ConfigurableApplicationContext run(SpringApplicationBuilder application, String... arguments)
            throws IOException {
        Machine.assume(Files.isDirectory(JARS), "the profile 'full' copies WebFlux");
        URL[] jars = {url("spring-webflux.jar"), url("spring-boot-webflux.jar"), url("spring-boot-http-codec.jar")};
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new URLClassLoader(jars, original));
        try {
            ConfigurableApplicationContext context = application
                    .web(WebApplicationType.REACTIVE)
                    .properties("spring.cloud.loadbalancer.enabled=false")
                    .run(arguments);
            assertThat(context.containsBean("webHandler")).isTrue();
            return context;
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    private static URL url(String jar) throws IOException {
        return JARS.resolve(jar).toUri().toURL();
    }
}
