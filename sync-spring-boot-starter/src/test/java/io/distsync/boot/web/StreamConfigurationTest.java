package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurationSupport;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Tests streams in applications that configure Spring MVC themselves. */
@SlowTest
class StreamConfigurationTest {

    private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncStreamAutoConfiguration.class))
            .withBean(SyncService.class, SyncService::local);

    @ParameterizedTest
    @ValueSource(
            classes = {Enabled.class, WebMvcConfigurationSupport.class, RequestMappingHandlerAdapter.class, Object.class
            })
    void streamWorksWithAnyHandlerAdapter(Class<?> configuration) {
        runner.withUserConfiguration(configuration, Greetings.class).run(StreamConfigurationTest::assertStreams);
    }

    @ParameterizedTest
    @ValueSource(classes = {Enabled.class, WebMvcConfigurationSupport.class})
    void streamWorksInTheContextOfAnotherServlet(Class<?> configuration) {
        runner.run(parent -> new WebApplicationContextRunner()
                .withParent(parent)
                .withUserConfiguration(configuration, Greetings.class)
                .run(StreamConfigurationTest::assertStreams));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "300", "31d"})
    void invalidMaximumAgeFailsTheStartup(String age) {
        runner.withPropertyValues("sync.streams.max-age=" + age)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("must be from 1s to 30d"));
    }

    private static void assertStreams(WebApplicationContext context) throws Exception {
        MockMvc mvc = MockMvcBuilders.webAppContextSetup(context).build();
        MockHttpServletResponse response = mvc.perform(
                        MockMvcRequestBuilders.get("/stream").accept(MediaType.TEXT_EVENT_STREAM))
                .andReturn()
                .getResponse();

        assertThat(response.getStatus()).isEqualTo(200);
        eventually().until(() -> response.getContentAsString().contains("\"value\":[\"hello\"]"));
        assertThat(mvc.perform(MockMvcRequestBuilders.get("/entity"))
                        .andReturn()
                        .getResponse()
                        .getContentAsString())
                .isEqualTo("hello");
    }

    @EnableWebMvc
    static class Enabled {}

    @RestController
    record Greetings(SyncService service) {

        @GetMapping("/stream")
        SyncStream<List<String>> stream() {
            return SyncStream.of(service.sync(Topic.of("greeting", String.class).withInitial(() -> "hello")))
                    .map(List::of);
        }

        @GetMapping("/entity")
        ResponseEntity<String> entity() {
            return ResponseEntity.ok("hello");
        }
    }
}
