package io.distsync.boot.internal.service;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.AnnotatedTypes;
import io.distsync.boot.internal.listener.ListenerSignature;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Registers native-image reflection hints for annotated bean methods and for the JSON binding of state types. It
 * detects state types that have {@link SyncTopic} or appear in a bean's signatures, as in {@code
 * DistributedSync<AppState>}. It does not detect types that appear only in method bodies.
 */
final class SyncAotProcessor implements BeanFactoryInitializationAotProcessor {

    private static final List<Class<? extends Annotation>> ANNOTATIONS = List.of(
            SyncListener.class, SyncLocked.class, LeaderOnly.class, EachShard.class, SyncJob.class, SyncJob.List.class);

    /** The starter looks for these classes at run time, and a native image finds only registered classes. */
    private static final List<String> OPTIONAL_CLASSES = List.of(
            "jakarta.validation.Validator",
            "kotlinx.coroutines.reactor.MonoKt",
            "net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock",
            "org.springframework.data.redis.connection.RedisConnectionFactory",
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            "org.yaml.snakeyaml.Yaml",
            "reactor.core.publisher.Mono");

    /** Generic types whose type argument is a state type. */
    private static final Set<Class<?>> STATE_CONTAINERS =
            Set.of(DistributedSync.class, SyncMap.class, Topic.class, Versioned.class);

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        if (beans.getBeanNamesForType(SyncService.class, true, false).length == 0) {
            return null;
        }
        SyncModeProvider mode = SyncModeProvider.of(beans.getBean(Environment.class), beans.getBeanClassLoader());
        return (context, code) -> {
            ReflectionHints hints = context.getRuntimeHints().reflection();
            Stream.of(
                            OPTIONAL_CLASSES.stream(),
                            IgnoredSettings.LIBRARIES.stream().map(IgnoredSettings.Library::className),
                            mode.requiredLibraries().values().stream().flatMap(List::stream))
                    .flatMap(names -> names)
                    .forEach(name -> hints.registerTypeIfPresent(beans.getBeanClassLoader(), name));
            HintRegistrar registrar = new HintRegistrar(hints);
            annotatedTypes(beans).forEach(registrar::registerState);
            for (String name : beans.getBeanDefinitionNames()) {
                Class<?> type = RegisteredBean.of(beans, name).getBeanClass();
                if (AnnotationUtils.isCandidateClass(type, ANNOTATIONS)) {
                    registrar.registerBean(type);
                }
            }
        };
    }

    private static List<Class<?>> annotatedTypes(ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        return AnnotatedTypes.find(beans, beans.getBean(Environment.class), new DefaultResourceLoader(loader))
                .topics()
                .keySet()
                .stream()
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, loader))
                .toList();
    }

    private record HintRegistrar(ReflectionHints hints) {

        private static final BindingReflectionHintsRegistrar BINDING = new BindingReflectionHintsRegistrar();

        void registerBean(Class<?> type) {
            ReflectionUtils.doWithFields(type, field -> registerStatesIn(ResolvableType.forField(field, type)));
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                for (int i = 0; i < constructor.getParameterCount(); i++) {
                    registerStatesIn(ResolvableType.forConstructorParameter(constructor, i));
                }
            }
            ReflectionUtils.doWithMethods(type, method -> {
                registerStatesIn(ResolvableType.forMethodReturnType(method, type));
                for (int i = 0; i < method.getParameterCount(); i++) {
                    registerStatesIn(ResolvableType.forMethodParameter(method, i, type));
                }
            });
            Set<Method> annotated = MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter)
                    method -> ANNOTATIONS.stream().anyMatch(it -> AnnotatedElementUtils.hasAnnotation(method, it)));
            annotated.forEach(method -> registerAnnotatedMethod(method, type));
            if (!annotated.isEmpty()) {
                // A JDK proxy invokes every interface method of the bean reflectively.
                ClassUtils.getAllInterfacesForClassAsSet(type)
                        .forEach(it -> hints.registerType(it, MemberCategory.INVOKE_PUBLIC_METHODS));
            }
        }

        private void registerAnnotatedMethod(Method method, Class<?> type) {
            hints.registerMethod(method, ExecutableMode.INVOKE);
            if (AnnotatedElementUtils.hasAnnotation(method, SyncListener.class)) {
                ListenerSignature signature = ListenerSignature.of(method, type);
                registerStateAndArguments(signature.stateType());
                if (signature.convertsKey()) {
                    // Spring converts a key with a constructor or a factory method of its type.
                    hints.registerType(
                            method.getParameterTypes()[0],
                            MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS,
                            MemberCategory.INVOKE_PUBLIC_METHODS);
                }
            }
            SyncLocked locked = AnnotatedElementUtils.findMergedAnnotation(method, SyncLocked.class);
            if (locked != null && locked.name().contains("#{")) {
                // The expression may access any public member of the arguments.
                for (Class<?> argument : method.getParameterTypes()) {
                    hints.registerType(
                            argument, MemberCategory.INVOKE_PUBLIC_METHODS, MemberCategory.ACCESS_PUBLIC_FIELDS);
                }
            }
        }

        private void registerStatesIn(ResolvableType signature) {
            for (ResolvableType part : parts(signature)) {
                if (STATE_CONTAINERS.contains(part.toClass())) {
                    registerStateAndArguments(part.getGeneric(0));
                }
            }
        }

        private void registerStateAndArguments(ResolvableType type) {
            parts(type).stream()
                    .<Class<?>>map(ResolvableType::resolve)
                    .filter(Objects::nonNull)
                    .forEach(this::registerState);
        }

        void registerState(Class<?> type) {
            BINDING.registerReflectionHints(hints, type);
        }

        /** Returns the type and, recursively, its type arguments. */
        private static Set<ResolvableType> parts(ResolvableType type) {
            Set<ResolvableType> parts = new LinkedHashSet<>();
            addTo(parts, type);
            return parts;
        }

        private static void addTo(Set<ResolvableType> parts, ResolvableType type) {
            if (parts.add(type)) {
                for (ResolvableType argument : type.getGenerics()) {
                    addTo(parts, argument);
                }
            }
        }
    }
}
