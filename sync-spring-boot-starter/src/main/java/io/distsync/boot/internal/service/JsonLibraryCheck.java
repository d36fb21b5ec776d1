package io.distsync.boot.internal.service;

import io.distsync.internal.log.LogEvent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Warns if the starter's Jackson 3 displaces the application's JSON library in Spring's default converters. An application
 * with Spring Boot's Jackson 3 module uses Jackson 3 even without the starter.
 */
final class JsonLibraryCheck {

    private static final Logger log = LoggerFactory.getLogger(JsonLibraryCheck.class);

    /** The names and classes of the other libraries, in Spring's order of preference. */
    private static final List<Map.Entry<String, String>> LIBRARIES = List.of(
            Map.entry("Jackson 2", "com.fasterxml.jackson.databind.ObjectMapper"),
            Map.entry("Gson", "com.google.gson.Gson"),
            Map.entry("JSON-B", "jakarta.json.bind.Jsonb"));

    private JsonLibraryCheck() {}

    static void run(@Nullable ClassLoader loader) {
        if (ClassUtils.isPresent("org.springframework.http.converter.HttpMessageConverter", loader)
                && ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", loader)
                && !ClassUtils.isPresent(
                        "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration", loader)) {
            LIBRARIES.stream()
                    .filter(library -> ClassUtils.isPresent(library.getValue(), loader))
                    .findFirst()
                    .ifPresent(library -> warn(library.getKey()));
        }
    }

    private static void warn(String library) {
        LogEvent.JSON_LIBRARY_DISPLACED
                .on(log)
                .log(
                        "new RestTemplate(), RestClient.builder() and WebClient.builder() use Jackson 3 instead of {},"
                                + " because distsync depends on Jackson 3. Dates, the order of properties and"
                                + " annotated fields may be written differently. Give each such client the converter"
                                + " of your library with withJsonConverter, or its encoder and decoder with"
                                + " defaultCodecs. Then set logging.level.{}=error",
                        library,
                        log.getName());
    }
}
