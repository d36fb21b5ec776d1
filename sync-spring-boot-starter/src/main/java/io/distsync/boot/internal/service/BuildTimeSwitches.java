package io.distsync.boot.internal.service;

import static java.util.Objects.requireNonNull;

import io.distsync.boot.LiveProperties;
import java.util.Map;
import java.util.TreeMap;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.generate.GeneratedClass;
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
final class BuildTimeSwitches implements BeanFactoryInitializationAotProcessor {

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
            GeneratedClass inThisPackage = context.getGeneratedClasses()
                    .addForFeatureComponent(
                            "Values", BuildTimeSwitches.class, type -> type.addModifiers(Modifier.PUBLIC));
            GeneratedMethod check = inThisPackage.getMethods().add("check", method -> {
                method.addModifiers(Modifier.PUBLIC, Modifier.STATIC).addParameter(Environment.class, "environment");
                for (String name : DEFAULTS.keySet()) {
                    method.addStatement(
                            "$T.check(environment, $S, $S)", BuildTimeSwitches.class, name, valueOf(name, environment));
                }
            });
            code.addInitializer(check.toMethodReference());
        };
    }

    /** Warns if a switch differs from its value at build time. The generated code calls this method. */
    static void check(Environment environment, String name, String built) {
        String current = valueOf(name, environment);
        if (!current.equals(built)) {
            StartupReport.reportIgnored(
                    name,
                    "it was " + built + " during AOT processing, although it is " + current
                            + " now. Rebuild the application");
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
