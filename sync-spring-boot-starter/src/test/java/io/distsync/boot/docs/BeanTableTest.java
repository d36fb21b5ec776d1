package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.testsupport.docs.Repository;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Compares the manual's bean table with the beans that the starter defines when all optional libraries are present. */
class BeanTableTest {

    private static final Pattern TABLE =
            Pattern.compile("## Beans\\R.*?\\R\\|---\\|---\\|\\R(.*?)\\R\\R", Pattern.DOTALL);
    private static final Pattern NAME = Pattern.compile("`(\\w+)(?:<T>)?`");

    /** Matches the types that applications use, excluding internal types. */
    private static final Pattern API = Pattern.compile(
            "io\\.distsync\\.(?!internal\\.|boot\\.(autoconfigure|internal)\\.).*|net\\.javacrumbs\\.shedlock\\..*|org\\.springframework\\.(cloud|integration)\\..*");

    /** Subtypes and supertypes of documented types, which need no row of their own. */
    private static final Set<String> RELATED_TYPES =
            Set.of("ExtensibleLockProvider", "ExpirableLockRegistry", "RenewableLockRegistry", "ServiceInstance");

    /** These beans need {@code @EnableCaching} or the {@code sync:} import, so their own packages test them. */
    private static final Set<String> OPT_IN_TYPES = Set.of("CacheManager", "SyncConfig");

    @Test
    void tableHasEveryBeanThatAnApplicationCanUse() {
        new ApplicationContextRunner()
                .withInitializer(new LocalModeByDefault())
                .withConfiguration(AutoConfigurations.of(
                        ImportCandidates.load(
                                        AutoConfiguration.class, getClass().getClassLoader())
                                .getCandidates()
                                .stream()
                                .filter(name -> name.startsWith("io.distsync."))
                                .map(name -> ClassUtils.resolveClassName(
                                        name, getClass().getClassLoader()))
                                .toArray(Class<?>[]::new)))
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .withBean(ObservationRegistry.class, ObservationRegistry::create)
                .withPropertyValues(
                        "spring.application.name=orders",
                        "sync.registry.register=true",
                        "sync.observation.enabled=true")
                .run(context -> assertThat(documented()).hasSameElementsAs(defined(context)));
    }

    private static Set<String> documented() {
        String table = TABLE.matcher(Repository.read("docs/start/spring-boot.md"))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow();
        return table.lines()
                .map(row -> row.split("\\|", -1)[1])
                .filter(bean -> !bean.contains("defined by you"))
                .flatMap(bean -> NAME.matcher(bean).results().map(name -> name.group(1)))
                .filter(name -> !OPT_IN_TYPES.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> defined(ListableBeanFactory beans) {
        return Arrays.stream(beans.getBeanDefinitionNames())
                .filter(name -> name.startsWith("sync"))
                .flatMap(name -> apiTypes(beans.getType(name)))
                .filter(name -> !RELATED_TYPES.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the API interfaces of a bean, or its class if it implements none. */
    private static Stream<String> apiTypes(Class<?> type) {
        Set<String> interfaces = interfaces(type)
                .filter(each -> API.matcher(each.getName()).matches())
                .map(Class::getSimpleName)
                .collect(Collectors.toSet());
        return interfaces.isEmpty() && API.matcher(type.getName()).matches()
                ? Stream.of(type.getSimpleName())
                : interfaces.stream();
    }

    private static Stream<Class<?>> interfaces(Class<?> type) {
        return Stream.concat(
                type.isInterface() ? Stream.of(type) : Stream.empty(),
                Stream.concat(Arrays.stream(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
                        .flatMap(BeanTableTest::interfaces));
    }
}
