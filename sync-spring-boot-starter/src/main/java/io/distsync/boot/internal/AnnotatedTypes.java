package io.distsync.boot.internal;

import io.distsync.SyncTopic;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.filter.AnnotationTypeFilter;

/**
 * The types in the application's packages that are annotated with {@link SyncTopic}. The scan reads class files without
 * loading them.
 *
 * @param topics the topic name for each class name, not yet validated
 */
public record AnnotatedTypes(Map<String, String> topics) {

    /** Scans the auto-configuration packages. */
    public static AnnotatedTypes find(BeanFactory beans, Environment environment, ResourceLoader resources) {
        Map<String, String> topics = new TreeMap<>();
        if (AutoConfigurationPackages.has(beans)) {
            TopicScanner scanner = new TopicScanner(environment, resources);
            AutoConfigurationPackages.get(beans)
                    .forEach(name -> scanner.findCandidateComponents(name)
                            .forEach(type -> topics.put(type.getBeanClassName(), topicOf(type))));
        }
        return new AnnotatedTypes(topics);
    }

    private static String topicOf(BeanDefinition type) {
        return ((AnnotatedBeanDefinition) type)
                .getMetadata()
                .getAnnotations()
                .get(SyncTopic.class)
                .getString(MergedAnnotation.VALUE);
    }

    /**
     * Registers the scan result as a bean definition. With AOT processing, the scan therefore runs at build time. A
     * native image has no class path to scan.
     */
    public static final class Registrar implements ImportBeanDefinitionRegistrar {

        private final BeanFactory beans;
        private final Environment environment;
        private final ResourceLoader resources;

        Registrar(BeanFactory beans, Environment environment, ResourceLoader resources) {
            this.beans = beans;
            this.environment = environment;
            this.resources = resources;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
            registry.registerBeanDefinition(
                    "syncAnnotatedTypes",
                    BeanDefinitionBuilder.rootBeanDefinition(AnnotatedTypes.class)
                            .addConstructorArgValue(
                                    find(beans, environment, resources).topics())
                            .getBeanDefinition());
        }
    }

    /** Accepts every annotated type, including interfaces and other types that cannot be beans. */
    private static final class TopicScanner extends ClassPathScanningCandidateComponentProvider {

        TopicScanner(Environment environment, ResourceLoader resources) {
            super(false, environment);
            setResourceLoader(resources);
            addIncludeFilter(new AnnotationTypeFilter(SyncTopic.class, false));
        }

        @Override
        protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
            return true;
        }
    }
}
