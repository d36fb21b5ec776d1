package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import com.fasterxml.jackson.annotation.JsonView;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;

@ServerTest
class StreamWithoutReactorTest {

    /** Spring itself needs the observations of Micrometer. */
    private static final Pattern OPTIONAL = Pattern.compile(
            "projectreactor|reactivestreams|spring-security|micrometer-core|jackson-(core|databind|dataformat-\\w+)-2");

    @Test
    void mockMvcReceivesAStreamOnAClassPathWithoutOptionalLibraries() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!OPTIONAL.matcher(entry).find()) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            loader.loadClass(Motto.class.getName()).getMethod("run").invoke(null);
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    @RestController
    @EnableWebMvc
    public static class Motto {

        private static final Topic<String> TOPIC = Topic.of("motto", String.class);

        private final SyncService service;

        Motto(SyncService service) {
            this.service = service;
        }

        @GetMapping("/motto")
        @JsonView(Object.class)
        SyncStream<String> motto() {
            return SyncStream.of(service.sync(TOPIC));
        }

        public static void run() {
            assertThat(ClassUtils.isPresent("org.reactivestreams.Publisher", null))
                    .isFalse();
            new WebApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(SyncStreamAutoConfiguration.class))
                    .withBean(SyncService.class, SyncService::local)
                    .withUserConfiguration(Motto.class)
                    .run(context -> {
                        context.getBean(SyncService.class).send(TOPIC, "hello");
                        MockHttpServletResponse response = MockMvcBuilders.webAppContextSetup(context)
                                .addFilters(context.getBean(ServletLogouts.class), new ShallowEtagHeaderFilter())
                                .build()
                                .perform(get("/motto"))
                                .andReturn()
                                .getResponse();

                        eventually().until(() -> response.getContentAsString().contains("\"value\":\"hello\""));
                    });
        }
    }
}
