package io.distsync.boot;

import static java.util.Objects.requireNonNull;
import static org.springframework.core.annotation.AnnotatedElementUtils.getMergedAnnotation;
import static org.springframework.core.annotation.AnnotatedElementUtils.isAnnotated;

import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.distsync.testsupport.docs.Repository;
import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import io.micrometer.observation.docs.ObservationDocumentation;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.EndpointExtension;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares a module with its file in {@code api}: its types, properties, meters, observations and endpoints. */
public final class RecordedApi {

    private static final List<Class<? extends Annotation>> OPERATIONS =
            List.of(ReadOperation.class, WriteOperation.class, DeleteOperation.class);

    private RecordedApi() {}

    /** Compares the module that contains the class {@code member}. */
    public static void verify(String module, Class<?> member) {
        PublicApi api = PublicApi.ofModule(member);
        for (JsonNode property : properties(module)) {
            api.add("property " + property.get("name").asString() + " "
                    + property.get("type").asString());
        }
        constants(member, MeterDocumentation.class).forEach(meter -> addMeter(api, meter));
        constants(member, ObservationDocumentation.class).forEach(observation -> addObservation(api, observation));
        PublicApi.classesOfModule(member)
                .filter(type -> isAnnotated(type, Endpoint.class) || isAnnotated(type, EndpointExtension.class))
                .forEach(type -> addEndpoint(api, type));
        ApiFile.of(module).verify(api);
    }

    /** Returns the configuration metadata of a module, ordered by name. */
    public static List<JsonNode> properties(String module) {
        return JsonMapper.shared()
                .readTree(Repository.read(module + "/target/classes/META-INF/spring-configuration-metadata.json"))
                .get("properties")
                .valueStream()
                .sorted(Comparator.comparing(property -> property.get("name").asString()))
                .toList();
    }

    /** Returns the constants of those enums of a module that implement the type. */
    public static <T> Stream<T> constants(Class<?> member, Class<T> type) {
        return PublicApi.classesOfModule(member)
                .filter(candidate -> candidate.isEnum() && type.isAssignableFrom(candidate))
                .sorted(Comparator.comparing(Class::getName))
                .flatMap(candidate -> Arrays.stream(candidate.getEnumConstants()))
                .map(type::cast);
    }

    private static void addMeter(PublicApi api, MeterDocumentation meter) {
        String name = "meter " + meter.getName();
        String unit = meter.getBaseUnit();
        api.add(name + " " + meter.getType().name().toLowerCase(Locale.ROOT) + (unit == null ? "" : " in " + unit));
        addTags(api, name, meter.getKeyNames());
    }

    private static void addObservation(PublicApi api, ObservationDocumentation observation) {
        String name = "observation " + observation.getName();
        api.add(name);
        addTags(api, name, observation.getLowCardinalityKeyNames());
        addTags(api, name, observation.getHighCardinalityKeyNames());
    }

    private static void addTags(PublicApi api, String owner, KeyName... tags) {
        for (KeyName tag : tags) {
            api.add(owner + " tag " + tag.asString());
        }
    }

    private static void addEndpoint(PublicApi api, Class<?> type) {
        EndpointExtension extension = getMergedAnnotation(type, EndpointExtension.class);
        Endpoint declaration =
                requireNonNull(getMergedAnnotation(extension == null ? type : extension.endpoint(), Endpoint.class));
        String endpoint = "endpoint " + declaration.id();
        api.add(endpoint + " default access " + declaration.defaultAccess());
        for (Method method : type.getDeclaredMethods()) {
            OPERATIONS.stream().filter(method::isAnnotationPresent).forEach(operation -> {
                String name = endpoint + " " + operation.getSimpleName() + " " + method.getName();
                api.add(name);
                for (Parameter parameter : method.getParameters()) {
                    if (parameter.getType() != SecurityContext.class) {
                        api.add(name + " parameter " + parameter.getName());
                    }
                }
                api.add(name + " path /" + selectors(method));
            });
        }
    }

    private static String selectors(Method operation) {
        return Arrays.stream(operation.getParameters())
                .filter(parameter -> parameter.isAnnotationPresent(Selector.class))
                .map(parameter -> "{" + parameter.getName() + "}")
                .collect(Collectors.joining("/"));
    }
}
