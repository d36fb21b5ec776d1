package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Fails the start if the starter's Jackson 3 displaces the application's JSON library in Spring's default converters. An application
 * with Spring Boot's Jackson 3 module uses Jackson 3 even without the starter.
 */
final class JsonLibraryCheck {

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
                    .ifPresent(library -> refuse(library.getKey()));
        }
    }

    private static void refuse(String library) {
        throw new SyncConfigurationException(
                "new RestTemplate(), RestClient.builder() and WebClient.builder() use Jackson 3 instead of " + library
                        + ", because distsync depends on Jackson 3. Names, dates and annotated fields may be written differently.",
                "Give each such client the converter of your library with withJsonConverter, or its encoder and decoder with"
                        + " defaultCodecs. Then set sync.json.clients-checked=true.");
    }
}
