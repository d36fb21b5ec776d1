package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;

/**
 * Fails the start if a bean of the starter has replaced a bean of the application with the same name. Spring does that
 * silently if overriding is enabled.
 *
 * <p>The auto-configuration imports this class first, so that the registrar sees the names before the starter adds its
 * own. A registrar that the auto-configuration imported directly would run after its bean methods.
 */
@Import(BeanNameCheck.Registrar.class)
public final class BeanNameCheck {

    /** Returns whether the definition comes from a bean method of the starter. */
    static boolean isOfStarter(@Nullable BeanDefinition definition) {
        MethodMetadata method =
                definition instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        return method != null
                && method.getDeclaringClassName().startsWith("io.distsync.boot.")
                && method.getDeclaringClassName().endsWith("Configuration");
    }

    private static boolean isOfStarter(String name, BeanDefinitionRegistry registry) {
        return registry.containsBeanDefinition(name) && isOfStarter(registry.getBeanDefinition(name));
    }

    /** Records the names that the application uses. */
    static final class Registrar implements ImportBeanDefinitionRegistrar {

        private final ConfigurableListableBeanFactory beans;

        Registrar(BeanFactory beans) {
            this.beans = (ConfigurableListableBeanFactory) beans;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
            if (beans.containsSingleton(Verifier.class.getName())) {
                return;
            }
            List<String> taken = Stream.of(beans.getBeanDefinitionNames(), beans.getSingletonNames())
                    .flatMap(Stream::of)
                    .filter(name -> !isOfStarter(name, registry))
                    .flatMap(name -> Stream.concat(Stream.of(name), Stream.of(registry.getAliases(name))))
                    .toList();
            // A singleton has no definition, so AOT processing runs the check and generates no code for it.
            beans.registerSingleton(Verifier.class.getName(), new Verifier(taken));
        }
    }

    private record Verifier(List<String> taken) implements BeanDefinitionRegistryPostProcessor {

        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            for (String name : taken) {
                if (isOfStarter(name, registry)) {
                    throw clash(name);
                }
            }
        }
    }

    static SyncConfigurationException clash(String name) {
        return new SyncConfigurationException(
                "The application defines a bean named '" + name
                        + "', but sync-spring-boot-starter uses that name for a bean of its own.",
                "Rename your bean, for example with @Component(\"myName\") or @Bean(\"myName\"). Its class can keep its"
                        + " name. Do not enable bean overriding, because one of the two beans would be lost.");
    }
}
