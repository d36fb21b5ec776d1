package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonView;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.codec.json.JacksonJsonEncoder;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverters;
import org.springframework.http.converter.json.GsonHttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import reactor.core.publisher.Mono;
import tools.jackson.databind.json.JsonMapper;

/** Compares the values of streams with the plain responses of the same controller. */
@ServerTest
@SuppressWarnings("removal") // Applications still use Spring's support for Jackson 2.
@FullBuildTest
class StreamJsonTest {

    private static final List<String> FORMS =
            List.of("whole", "view", "entity", "later", "generic", "inherited", "untyped", "subclass");
    private static final Employee ZOE = new Employee("Zoë", 90_000);
    private static final List<Asset> ASSETS = List.of(new Desk(3));
    private static final JsonMapper DISCREET =
            JsonMapper.builder().addMixIn(Employee.class, WithoutSalary.class).build();

    @ParameterizedTest
    @ValueSource(strings = {"default", "own mapper", "vendor type", "prefix", "Jackson 2", "Gson in Latin-1"})
    @DisplayName("F65: a value has the JSON of a plain response in Spring MVC")
    void valuesEqualThePlainResponsesOfMvc(String setup) throws IOException {
        compare(mvc(setup).run());
    }

    @Test
    void optionalEqualsItsPlainResponse() throws IOException {
        try (var context = mvc("default").run();
                Visitor visitor = new Visitor(context)) {
            assertThat(visitor.follow("/stream/optional").tab().values())
                    .containsEntry("key", visitor.get("/plain/optional").body());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Jackson 2", "Gson in Latin-1"})
    void valueThatTheConverterCannotWriteFailsTheStream(String setup) throws IOException {
        try (var context = mvc(setup).run();
                Visitor visitor = new Visitor(context)) {
            Tab tab = new Tab();

            var unused = visitor.connect("/stream/blank", tab);

            eventually().untilAsserted(() -> assertThat(tab.statuses()).contains("FAILED"));
            assertThat(tab.values()).isEmpty();
        }
    }

    private static SpringApplicationBuilder mvc(String setup) {
        WebMvcConfigurer configurer = new WebMvcConfigurer() {
            @Override
            public void configureMessageConverters(HttpMessageConverters.ServerBuilder converters) {
                if (!setup.equals("default")) {
                    converters.withJsonConverter(converter(setup));
                }
            }
        };
        return application(configurer);
    }

    private static HttpMessageConverter<?> converter(String setup) {
        JacksonJsonHttpMessageConverter jackson = new JacksonJsonHttpMessageConverter();
        switch (setup) {
            case "own mapper" -> jackson = new JacksonJsonHttpMessageConverter(DISCREET);
            case "vendor type" ->
                jackson.registerMappersForType(
                        Employee.class,
                        mappers -> mappers.put(new MediaType("application", "vnd.staff+json"), DISCREET));
            case "prefix" -> jackson.setPrefixJson(true);
            case "Jackson 2" -> {
                return new org.springframework.http.converter.json.MappingJackson2HttpMessageConverter();
            }
            default -> {
                GsonHttpMessageConverter gson = new GsonHttpMessageConverter();
                gson.setDefaultCharset(StandardCharsets.ISO_8859_1);
                return gson;
            }
        }
        return jackson;
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "own mapper", "Jackson 2"})
    @DisplayName("F65: a value has the JSON of a plain response in WebFlux")
    void valuesEqualThePlainResponsesOfWebFlux(String setup) throws IOException {
        compare(WebFluxApplications.run(webFlux(setup)));
    }

    private static SpringApplicationBuilder webFlux(String setup) {
        return application(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof ServerCodecConfigurer codecs && !setup.equals("default")) {
                    codecs.customCodecs()
                            .register(
                                    setup.equals("own mapper")
                                            ? new JacksonJsonEncoder(DISCREET)
                                            : new org.springframework.http.codec.json.Jackson2JsonEncoder());
                }
                return bean;
            }
        });
    }

    private static SpringApplicationBuilder application(Object setup) {
        return Visitor.application(PlainStaff.class, StreamedStaff.class)
                .properties("spring.jackson.property-naming-strategy=SNAKE_CASE")
                .initializers(context -> context.getBeanFactory().registerSingleton("setup", setup));
    }

    private static void compare(ConfigurableApplicationContext context) throws IOException {
        try (context;
                Visitor visitor = new Visitor(context)) {
            Map<String, String> plain = new TreeMap<>(Map.of("text", "\"a\"\n", "bytes", "AQI="));
            for (String form : FORMS) {
                plain.put(form, visitor.get("/plain/" + form).body().replace(")]}', ", ""));
            }
            Map<String, String> streamed = new TreeMap<>();
            plain.keySet()
                    .forEach(form -> streamed.put(
                            form,
                            visitor.follow("/stream/" + form).tab().values().get("key")));

            assertThat(streamed).isEqualTo(plain);
        }
    }

    interface Public {}

    interface Payroll {}

    @JsonIgnoreProperties("salary")
    interface WithoutSalary {}

    record Employee(
            @JsonView(Public.class) String firstName,
            @JsonView(Payroll.class) int salary) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    interface Asset {}

    record Desk(int floor) implements Asset {}

    /** Jackson 2 refuses a class without properties. Gson follows the fields, and overflows the stack. */
    static class Blank {
        final Form parent = new Form(this);
    }

    record Form(Blank field) {}

    abstract static class PlainBase<T> {

        abstract T value();

        @GetMapping("/inherited")
        T inherited() {
            return value();
        }
    }

    @RestController
    @RequestMapping("/plain")
    static class PlainStaff extends PlainBase<List<Asset>> {

        @Override
        List<Asset> value() {
            return ASSETS;
        }

        @GetMapping("/whole")
        Employee whole() {
            return ZOE;
        }

        @GetMapping("/view")
        @JsonView(Public.class)
        Employee view() {
            return ZOE;
        }

        @GetMapping("/entity")
        @JsonView(Public.class)
        ResponseEntity<Employee> entity() {
            return ResponseEntity.ok(ZOE);
        }

        @GetMapping("/later")
        @JsonView(Public.class)
        Mono<ResponseEntity<List<Employee>>> later() {
            return Mono.just(ResponseEntity.ok(List.of(ZOE)));
        }

        @GetMapping("/generic")
        CompletableFuture<List<Asset>> generic() {
            return CompletableFuture.completedFuture(ASSETS);
        }

        @GetMapping("/untyped")
        @JsonView(Public.class)
        Object untyped() {
            return ZOE;
        }

        @GetMapping("/optional")
        Optional<Asset> optional() {
            return Optional.of(new Desk(3));
        }

        @GetMapping("/subclass")
        Asset subclass() {
            return new Desk(3);
        }
    }

    abstract static class StreamedBase<T> {

        abstract SyncStream<T> values();

        @GetMapping("/inherited")
        SyncStream<T> inherited() {
            return values();
        }
    }

    @RestController
    @RequestMapping("/stream")
    @EnableAutoConfiguration
    static class StreamedStaff extends StreamedBase<List<Asset>> {

        private final SyncMap<String> map;

        StreamedStaff(SyncService service) {
            map = service.map(Topic.of("staff", String.class));
            map.put("key", "");
        }

        private <T> SyncStream<T> streamOf(T value) {
            return SyncStream.of(map).map(stored -> value);
        }

        @Override
        SyncStream<List<Asset>> values() {
            return streamOf(ASSETS);
        }

        @GetMapping("/whole")
        SyncStream<Employee> whole() {
            return streamOf(ZOE);
        }

        @GetMapping("/view")
        @JsonView(Public.class)
        SyncStream<Employee> view() {
            return streamOf(ZOE);
        }

        @GetMapping("/entity")
        @JsonView(Public.class)
        ResponseEntity<SyncStream<Employee>> entity() {
            return ResponseEntity.ok(streamOf(ZOE));
        }

        @GetMapping("/later")
        @JsonView(Public.class)
        Mono<ResponseEntity<SyncStream<List<Employee>>>> later() {
            return Mono.just(ResponseEntity.ok(streamOf(List.of(ZOE))));
        }

        @GetMapping("/generic")
        CompletableFuture<SyncStream<List<Asset>>> generic() {
            return CompletableFuture.completedFuture(streamOf(ASSETS));
        }

        @GetMapping("/untyped")
        @JsonView(Public.class)
        Object untyped() {
            return streamOf(ZOE);
        }

        @GetMapping("/optional")
        SyncStream<Optional<Asset>> optional() {
            return streamOf(Optional.of(new Desk(3)));
        }

        @GetMapping("/subclass")
        SyncStream<Asset> subclass() {
            return streamOf(new Desk(3));
        }

        @GetMapping("/blank")
        SyncStream<Form> blank() {
            return streamOf(new Form(new Blank()));
        }

        @GetMapping("/text")
        SyncStream<String> text() {
            return streamOf("\"a\"\n");
        }

        @GetMapping("/bytes")
        SyncStream<byte[]> bytes() {
            return streamOf(new byte[] {1, 2});
        }
    }
}
