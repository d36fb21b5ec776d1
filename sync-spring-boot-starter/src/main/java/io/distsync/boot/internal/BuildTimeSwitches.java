package io.distsync.boot.internal;

import static java.util.Objects.requireNonNull;

import io.distsync.boot.LiveProperties;
import io.distsync.internal.log.LogEvent;
import java.util.Map;
import java.util.TreeMap;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Reports the switches that have changed since AOT processing, which has fixed the beans that they select. The generated code
 * holds the values of the build, so the report needs no bean and also covers a build with {@code sync.enabled=false}.
 */
public final class BuildTimeSwitches implements BeanFactoryInitializationAotProcessor {

    private static final Logger log = LoggerFactory.getLogger(BuildTimeSwitches.class);

    /** The switches that conditions read, with their defaults. The order keeps the generated code reproducible. */
    private static final Map<String, String> DEFAULTS = new TreeMap<>(Map.of(
            "sync.enabled", "true",
            "sync.cache.enabled", "not set",
            "sync.circuit-breaker.enabled", "true",
            "sync.lock.integration.enabled", "true",
            "sync.lock.shedlock.enabled", "true",
            "sync.observation.enabled", "not set",
            "sync.registry.discovery.enabled", "true",
            "sync.registry.loadbalancer.enabled", "true",
            "sync.registry.register", "false"));

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        // Every context with the starter's auto-configuration has this bean, whatever the switches say.
        if (beans.getBeanNamesForType(LiveProperties.class, true, false).length == 0) {
            return null;
        }
        Environment environment = beans.getBean(Environment.class);
        return (context, code) -> {
            GeneratedMethod check = code.getMethods().add("checkSyncSwitches", method -> {
                method.addModifiers(Modifier.PRIVATE).addParameter(Environment.class, "environment");
                for (String name : DEFAULTS.keySet()) {
                    method.addStatement(
                            "$T.check(environment, $S, $S)", BuildTimeSwitches.class, name, valueOf(name, environment));
                }
            });
            code.addInitializer(check.toMethodReference());
        };
    }

    /** Warns if a switch differs from its value at build time. The generated code calls this method. */
    public static void check(Environment environment, String name, String built) {
        String current = valueOf(name, environment);
        if (!current.equals(built)) {
            LogEvent.SETTINGS_IGNORED
                    .on(log)
                    .log(
                            "Ignoring that {} is {}, because it was {} during AOT processing. Rebuild the application",
                            name,
                            current,
                            built);
        }
    }

    private static String valueOf(String name, Environment environment) {
        try {
            return Binder.get(environment)
                    .bind(name, Boolean.class)
                    .map(Object::toString)
                    .orElseGet(() -> requireNonNull(DEFAULTS.get(name)));
        } catch (BindException e) {
            return "invalid"; // The switch of an absent library may have a placeholder that the build cannot resolve.
        }
    }
}
