package io.distsync.boot.internal.injection;

import io.distsync.Topic;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.MethodMetadata;

/**
 * Registers handles and maps for injection points that select a {@link Topic} bean by qualifier. The qualifier is a
 * name of the bean or an annotation on its {@code @Bean} method. The container matches qualifiers against bean
 * definitions, so each qualifier needs its own definition.
 */
final class QualifiedHandles implements BeanDefinitionRegistryPostProcessor {

    /** The name of the {@link InjectedHandles} bean, which declares the factory {@link #METHODS}. */
    static final String FACTORY = "syncInjectedHandles";

    private static final List<String> METHODS = List.of("handle", "map");

    /** Annotations whose value is the name of a bean. */
    private static final List<String> BY_NAME = List.of(Qualifier.class.getName(), "jakarta.inject.Named");

    /** Annotations that make another annotation a qualifier. */
    private static final List<String> MARKERS = List.of(Qualifier.class.getName(), "jakarta.inject.Qualifier");

    /** Does nothing after AOT processing, because the generated code already contains the definitions. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (AotDetector.useGeneratedArtifacts()) {
            return;
        }
        for (String topic : ((ListableBeanFactory) registry).getBeanNamesForType(Topic.class, true, false)) {
            MergedAnnotations annotations = annotations(registry, topic);
            List<AutowireCandidateQualifier> qualifiers = qualifiers(names(registry, topic, annotations), annotations);
            for (int i = 0; i < qualifiers.size(); i++) {
                for (String method : METHODS) {
                    registry.registerBeanDefinition(
                            FACTORY + "." + method + "." + topic + "." + i,
                            definition(method, topic, qualifiers.get(i)));
                }
            }
        }
    }

    private static MergedAnnotations annotations(BeanDefinitionRegistry registry, String bean) {
        MethodMetadata method = registry.containsBeanDefinition(bean)
                        && registry.getBeanDefinition(bean) instanceof AnnotatedBeanDefinition annotated
                ? annotated.getFactoryMethodMetadata()
                : null;
        return method == null ? MergedAnnotations.of(List.of()) : method.getAnnotations();
    }

    private static Set<String> names(BeanDefinitionRegistry registry, String bean, MergedAnnotations annotations) {
        Set<String> names = new LinkedHashSet<>(List.of(bean));
        names.addAll(List.of(registry.getAliases(bean)));
        BY_NAME.stream()
                .map(annotations::get)
                .filter(MergedAnnotation::isDirectlyPresent)
                .forEach(qualifier -> names.add(qualifier.getString(MergedAnnotation.VALUE)));
        return names;
    }

    private static List<AutowireCandidateQualifier> qualifiers(Set<String> names, MergedAnnotations annotations) {
        List<AutowireCandidateQualifier> qualifiers = new ArrayList<>();
        for (String type : BY_NAME) {
            names.forEach(name -> qualifiers.add(new AutowireCandidateQualifier(type, name)));
        }
        MARKERS.stream()
                .flatMap(annotations::stream)
                .filter(marker -> marker.getDistance() == 1)
                .map(marker -> Objects.requireNonNull(marker.getMetaSource()))
                .filter(custom -> !BY_NAME.contains(custom.getType().getName()))
                .forEach(custom -> {
                    AutowireCandidateQualifier qualifier = new AutowireCandidateQualifier(custom.getType());
                    custom.asMap().forEach(qualifier::setAttribute);
                    qualifiers.add(qualifier);
                });
        return qualifiers;
    }

    private static BeanDefinition definition(String method, String topic, AutowireCandidateQualifier qualifier) {
        RootBeanDefinition definition = new RootBeanDefinition();
        definition.setFactoryBeanName(FACTORY);
        definition.setFactoryMethodName(method);
        definition.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        definition.getConstructorArgumentValues().addIndexedArgumentValue(0, topic);
        definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
        definition.setDefaultCandidate(false);
        definition.addQualifier(qualifier);
        return definition;
    }
}
