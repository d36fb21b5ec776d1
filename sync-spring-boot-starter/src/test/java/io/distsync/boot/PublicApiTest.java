package io.distsync.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.annotation.AnnotatedElementUtils.getMergedAnnotation;
import static org.springframework.core.annotation.AnnotatedElementUtils.isAnnotated;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import io.micrometer.observation.docs.ObservationDocumentation;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.EndpointExtension;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class PublicApiTest {

    private static final List<Class<? extends Annotation>> OPERATIONS =
            List.of(ReadOperation.class, WriteOperation.class, DeleteOperation.class);

    private final PublicApi api = PublicApi.ofModule(SyncProperties.class);
    private int added;

    @BeforeEach
    void addWhatIsNoJava() throws IOException {
        addProperties();
        assertAdded("properties");
        constants(MeterDocumentation.class).forEach(this::addMeter);
        assertAdded("meters");
        constants(ObservationDocumentation.class).forEach(this::addObservation);
        assertAdded("observations");
        PublicApi.classesOfModule(SyncProperties.class)
                .filter(type -> isAnnotated(type, Endpoint.class) || isAnnotated(type, EndpointExtension.class))
                .forEach(this::addEndpoint);
        assertAdded("endpoints");
    }

    @Test
    void everythingRecordedIsStillThere() {
        ApiFile.of("sync-spring-boot-starter").verify(api);
    }

    private void addProperties() throws IOException {
        try (InputStream metadata =
                SyncProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            for (JsonNode property : JsonMapper.shared().readTree(metadata).get("properties")) {
                add("property " + property.get("name").asString() + " "
                        + property.get("type").asString());
            }
        }
    }

    private void addMeter(MeterDocumentation meter) {
        String name = "meter " + meter.getName();
        String unit = meter.getBaseUnit();
        add(name + " " + meter.getType().name().toLowerCase(Locale.ROOT) + (unit == null ? "" : " in " + unit));
        addTags(name, meter.getKeyNames());
    }

    private void addObservation(ObservationDocumentation observation) {
        String name = "observation " + observation.getName();
        add(name);
        addTags(name, observation.getLowCardinalityKeyNames());
        addTags(name, observation.getHighCardinalityKeyNames());
    }

    private void addTags(String owner, KeyName... tags) {
        for (KeyName tag : tags) {
            add(owner + " tag " + tag.asString());
        }
    }

    private void addEndpoint(Class<?> type) {
        EndpointExtension extension = getMergedAnnotation(type, EndpointExtension.class);
        Endpoint declaration =
                requireNonNull(getMergedAnnotation(extension == null ? type : extension.endpoint(), Endpoint.class));
        String endpoint = "endpoint " + declaration.id();
        add(endpoint + " default access " + declaration.defaultAccess());
        for (Method method : type.getDeclaredMethods()) {
            OPERATIONS.stream().filter(method::isAnnotationPresent).forEach(operation -> {
                String name = endpoint + " " + operation.getSimpleName() + " " + method.getName();
                add(name);
                for (Parameter parameter : method.getParameters()) {
                    if (parameter.getType() != SecurityContext.class) {
                        add(name + " parameter " + parameter.getName());
                    }
                }
                add(name + " path /" + selectors(method));
            });
        }
    }

    private static String selectors(Method operation) {
        return Arrays.stream(operation.getParameters())
                .filter(parameter -> parameter.isAnnotationPresent(Selector.class))
                .map(parameter -> "{" + parameter.getName() + "}")
                .collect(Collectors.joining("/"));
    }

    /** Those of all enums of the module that implement the type. */
    private static <T> Stream<T> constants(Class<T> documentation) {
        return PublicApi.classesOfModule(SyncProperties.class)
                .filter(type -> type.isEnum() && documentation.isAssignableFrom(type))
                .flatMap(type -> Arrays.stream(type.getEnumConstants()))
                .map(documentation::cast);
    }

    private void add(String element) {
        api.add(element);
        added++;
    }

    /** A kind that is not found any more would otherwise look like a removal of all its elements, or like none at all. */
    private void assertAdded(String kind) {
        assertThat(added).as(kind).isPositive();
        added = 0;
    }
}
