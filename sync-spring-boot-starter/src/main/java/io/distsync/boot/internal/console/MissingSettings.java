package io.distsync.boot.internal.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.IncludeExcludeEndpointFilter;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Explains what keeps a user from the features of an endpoint. Each step is a sentence, with its properties in backticks. An
 * endpoint that is off has no bean, so the steps follow from the properties.
 *
 * @param importsConfig whether the application imports its configuration from the store
 */
record MissingSettings(Environment environment, boolean importsConfig) {

    private static final String EXPOSURE = "management.endpoints.web.exposure";
    private static final String MAX_ACCESS = "management.endpoints.access.max-permitted";
    private static final String UNRESTRICTED = "unrestricted";

    /** Returns the steps that turn on each of the features {@code reading}, {@code changes} and {@code values}. */
    Map<String, List<String>> of(String id, SecurityContext security) {
        return Map.of("reading", forReading(id), "changes", forChanges(id), "values", forValues(id, security));
    }

    private List<String> forReading(String id) {
        List<String> steps = forExposure(id);
        if (new PropertiesEndpointAccessResolver(environment).accessFor(EndpointId.of(id), Access.READ_ONLY)
                == Access.NONE) {
            steps.add(setAccess(id, "read-only"));
        }
        return steps;
    }

    private List<String> forChanges(String id) {
        List<String> steps = forExposure(id);
        if (!UNRESTRICTED.equalsIgnoreCase(environment.getProperty(property(id, "access")))) {
            steps.add(setAccess(id, UNRESTRICTED));
        }
        if (!UNRESTRICTED.equalsIgnoreCase(environment.getProperty(MAX_ACCESS, UNRESTRICTED))) {
            steps.add(set(MAX_ACCESS, UNRESTRICTED));
        }
        return steps;
    }

    /** Spring Boot refuses an endpoint that has both properties. */
    private String setAccess(String id, String access) {
        return environment.containsProperty(property(id, "enabled"))
                ? "Replace `" + property(id, "enabled") + "` with `" + property(id, "access") + "=" + access + "`."
                : set(property(id, "access"), access);
    }

    private List<String> forExposure(String id) {
        List<String> steps = new ArrayList<>();
        if (!matches(id, names(EXPOSURE + ".include"))) {
            steps.add("Add " + id + " to `" + EXPOSURE + ".include`.");
        }
        if (matches(id, names(EXPOSURE + ".exclude"))) {
            steps.add("Remove " + id + " from `" + EXPOSURE + ".exclude`.");
        }
        if (id.equals("syncconfig") && !importsConfig) {
            steps.add("Add sync: to `spring.config.import`.");
        }
        return steps;
    }

    private static boolean matches(String id, Set<String> patterns) {
        return new IncludeExcludeEndpointFilter<>(ExposableWebEndpoint.class, patterns, List.of())
                .match(EndpointId.of(id));
    }

    private List<String> forValues(String id, SecurityContext security) {
        Show show = Binder.get(environment)
                .bind(property(id, "show-values"), Show.class)
                .orElse(Show.NEVER);
        if (show == Show.NEVER) {
            return List.of(set(property(id, "show-values"), "when-authorized"));
        }
        if (show.isShown(security, names(property(id, "roles")))) {
            return List.of();
        }
        return List.of(
                security.getPrincipal() == null
                        ? "Only a user who has signed in can see them."
                        : "Your account needs one of the roles in `" + property(id, "roles") + "`.");
    }

    private Set<String> names(String property) {
        return Binder.get(environment)
                .bind(property, Bindable.setOf(String.class))
                .orElseGet(Set::of);
    }

    private static String property(String id, String name) {
        return "management.endpoint." + id + "." + name;
    }

    private static String set(String property, String value) {
        return "Set `" + property + "=" + value + "`.";
    }
}
