package io.distsync.boot.internal.service;

import io.distsync.internal.log.LogEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.json.JsonMapper;

/** Creates the codec's mapper for an application without one. It adds Kotlin's module, but no other, because others can change stored values. */
final class DefaultMapper {

    private static final Logger log = LoggerFactory.getLogger(DefaultMapper.class);

    private static final String KOTLIN_MODULE = "tools.jackson.module.kotlin.KotlinModule";

    private DefaultMapper() {}

    /** Returns the mapper, and warns about the modules on the class path that it lacks. */
    static JsonMapper create(@Nullable ClassLoader classLoader) {
        JsonMapper.Builder mapper = JsonMapper.builder();
        List<String> ignored = new ArrayList<>();
        try {
            ServiceLoader.load(JacksonModule.class, classLoader).stream().forEach(module -> {
                if (module.type().getName().equals(KOTLIN_MODULE)) {
                    mapper.addModules(module.get(), KotlinNames.module());
                } else {
                    ignored.add(module.type().getName());
                }
            });
        } catch (ServiceConfigurationError | LinkageError e) {
            ignored.add("one that cannot be loaded: " + e.getMessage());
        }
        if (!ignored.isEmpty()) {
            LogEvent.JSON_MODULES_IGNORED
                    .on(log)
                    .log(
                            "This application has no primary JsonMapper bean, so stored values do not use the Jackson modules {}. An application with Spring"
                                    + " Boot's mapper uses them, and may store the same types differently. To use them, add spring-boot-starter-jackson and check"
                                    + " that the stored values stay readable. To do without them, define a Codec bean such as JacksonCodec.create()",
                            ignored);
        }
        return mapper.build();
    }
}
