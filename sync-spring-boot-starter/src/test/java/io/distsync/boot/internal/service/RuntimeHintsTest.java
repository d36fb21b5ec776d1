package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.declared.Declared;
import io.distsync.boot.internal.config.endpoint.SyncConfigEndpointProperties;
import io.distsync.boot.internal.config.importing.SyncConfigProperties;
import io.distsync.boot.internal.endpoint.RecipeDescriptors;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.boot.internal.endpoint.SyncEndpointWebExtension;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.web.SyncStreamProperties;
import io.lettuce.core.RedisClient;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.javapoet.ClassName;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.yaml.snakeyaml.Yaml;
import reactor.core.publisher.Mono;

/** Tests that the native-image hints cover all reflective access. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RuntimeHintsTest {

    private static final JavaClasses CODE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.distsync.boot");

    /** Matches calls that fail in a native image without a hint. */
    private static final Pattern REFLECTIVE = Pattern.compile(
            "java\\.lang\\.Class\\.(forName|newInstance|get\\w*(Resource|Field|Method|Constructor|Class|Classes)\\w*)"
                    + "|java\\.lang\\.ClassLoader\\..*"
                    + "|java\\.lang\\.reflect\\.(Field\\.[gs]et\\w*|\\w+\\.(invoke|newInstance|newProxyInstance))"
                    + "|java\\.lang\\.invoke\\.MethodHandles.*"
                    + "|java\\.util\\.(ServiceLoader|ResourceBundle)\\..*"
                    + "|org\\.springframework\\.beans\\.BeanUtils\\..*"
                    + "|org\\.springframework\\.core\\.MethodIntrospector\\..*"
                    + "|org\\.springframework\\.core\\.io\\.ClassPathResource\\..*"
                    + "|org\\.springframework\\.core\\.io\\.ResourceLoader\\.getResource"
                    + "|org\\.springframework\\.expression\\.Expression\\.[gs]etValue"
                    + "|org\\.springframework\\.util\\.ClassUtils\\.(forName|isPresent|resolve\\w+|(get|has)\\w*(Method|Constructor)\\w*)"
                    + "|org\\.springframework\\.util\\.ReflectionUtils\\.(doWith|find|get|invoke|set)\\w*"
                    + "|tools\\.jackson\\.databind\\.[\\w.]+\\.(readerFor|writerFor|readValue|writeValue\\w*|convertValue)");

    private RuntimeHints hints = new RuntimeHints();

    @BeforeAll
    void process() throws ReflectiveOperationException {
        DefaultGenerationContext generation = newGenerationContext(new InMemoryGeneratedFiles());
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(
                            "sync.mode=kafka",
                            "sync.registry.register=true",
                            "management.endpoint.syncbackup.access=UNRESTRICTED",
                            "sync.shards.groups.tenants.count=4",
                            "management.endpoints.web.exposure.include=*")
                    .applyTo(context);
            context.register(Application.class, EndpointAutoConfiguration.class, WebEndpointAutoConfiguration.class);
            context.register(PropertiesOfWebApplications.class);
            context.register(Configurations.getClasses(AutoConfigurations.of(CODE.stream()
                    .filter(type -> type.isAnnotatedWith(AutoConfiguration.class))
                    .map(JavaClass::reflect)
                    .filter(type -> type != SyncTestAutoConfiguration.class)
                    .toArray(Class<?>[]::new))));
            ClassName unused = new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
        }
        hints = generation.getRuntimeHints();
    }

    /** The context of this test is no web application, so the auto-configuration of streams does not apply. */
    @EnableConfigurationProperties(SyncStreamProperties.class)
    static class PropertiesOfWebApplications {}

    /** Uses reflection, because Spring Framework 7.1 has renamed the type that generates names. */
    static DefaultGenerationContext newGenerationContext(GeneratedFiles files) throws ReflectiveOperationException {
        Class<?> generator = DefaultGenerationContext.class.getConstructors()[0].getParameterTypes()[0];
        Object names = generator.getConstructor(ClassName.class).newInstance(ClassName.get(RuntimeHintsTest.class));
        return DefaultGenerationContext.class
                .getConstructor(generator, GeneratedFiles.class)
                .newInstance(names, files);
    }

    /** Excludes the AOT processor, which runs only at build time. */
    @Test
    void reflectionIsLimitedToKnownCallSites() {
        assertThat(CODE.stream()
                        .filter(type -> !type.getName().startsWith(SyncAotProcessor.class.getName()))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> REFLECTIVE.matcher(target(access)).matches())
                        .map(access -> access.getOriginOwner().getSimpleName() + " " + target(access)))
                .containsOnly(
                        // A field that the image lacks leaves its bean lazy.
                        "InjectionConfiguration java.lang.reflect.Field.getType",
                        // An image without the resource shows its release as unknown.
                        "NodeOverview org.springframework.core.io.ClassPathResource.<init>",
                        "NodeOverview org.springframework.core.io.ClassPathResource.getContentAsString",
                        // A class that the image lacks costs only a warning, or is no sign of a mode.
                        "MissingModeCheck org.springframework.util.ClassUtils.isPresent",
                        "MissingModeCheck org.springframework.util.ClassUtils.resolveClassName",
                        "FormerProvider org.springframework.util.ClassUtils.isPresent",
                        "FormerProvider org.springframework.util.ClassUtils.resolveClassName",
                        // ReadModelTransactions.Hints registers the getter of each transaction manager.
                        "SpringSqlTransactions org.springframework.util.ClassUtils.getMethodIfAvailable",
                        "SpringSqlTransactions org.springframework.util.ReflectionUtils.invokeMethod",
                        // AbortedTransactions.Hints registers the connection of the PostgreSQL driver.
                        "AbortedTransactions java.lang.Class.getClassLoader",
                        "AbortedTransactions java.lang.reflect.Method.invoke",
                        "AbortedTransactions org.springframework.util.ClassUtils.getMethodIfAvailable",
                        "AbortedTransactions org.springframework.util.ClassUtils.isPresent",
                        "AbortedTransactions org.springframework.util.ClassUtils.resolveClassName",
                        // EurekaHealthCheck.Hints registers Eureka's handler.
                        "Handlers org.springframework.beans.BeanUtils.instantiateClass",
                        "Handlers org.springframework.util.ClassUtils.getConstructorIfAvailable",
                        "Handlers org.springframework.util.ReflectionUtils.findField",
                        "Handlers org.springframework.util.ReflectionUtils.getField",
                        // A native image registers the service providers of its class path.
                        "DefaultMapper java.util.ServiceLoader.load",
                        "DefaultMapper java.util.ServiceLoader.stream",
                        // The owner of a type argument, which needs no hint.
                        "Parameterized java.lang.Class.getDeclaringClass",
                        // Annotated methods and their declarations in proxied interfaces.
                        "AnnotatedMethods org.springframework.core.MethodIntrospector.selectMethods",
                        "InterceptedMethod org.springframework.util.ClassUtils.hasMethod",
                        "BeanMethods org.springframework.core.MethodIntrospector.selectMethods",
                        "MethodAnnotations org.springframework.util.ReflectionUtils.getDeclaredMethods",
                        "AnnotationUse org.springframework.core.MethodIntrospector.selectMethods",
                        "JobCall java.lang.reflect.Method.invoke",
                        "JobTarget org.springframework.util.ClassUtils.hasMethod",
                        "ListenerTarget org.springframework.util.ClassUtils.getMethodIfAvailable",
                        "ListenerTarget java.lang.reflect.Method.invoke",
                        // Strings, lists and maps.
                        "ChangeRequestBody tools.jackson.databind.json.JsonMapper.writeValueAsBytes",
                        "ChangeRequestBody tools.jackson.databind.json.JsonMapper.writeValueAsString",
                        "Download tools.jackson.databind.json.JsonMapper.writeValueAsBytes",
                        // The types of topics that a scan of the class path has found.
                        "DeclaredTypes org.springframework.util.ClassUtils.resolveClassName",
                        // The console registers its files.
                        "PageFiles java.lang.Class.getResourceAsStream",
                        // Checks for Spring JDBC, Spring Security and the Raft module.
                        "ResourcelessTransactions java.lang.Class.getClassLoader",
                        "ResourcelessTransactions org.springframework.util.ClassUtils.isPresent",
                        "ArgumentCheck org.springframework.util.ClassUtils.isPresent",
                        "ConsoleHeaders java.lang.Class.getClassLoader",
                        "ConsoleHeaders org.springframework.util.ClassUtils.isPresent",
                        // A native image has no class files, and omits this check.
                        "SelfInvocations org.springframework.util.ReflectionUtils.findMethod",
                        "SelfInvocations java.lang.Class.getResourceAsStream",
                        // Lock name expressions.
                        "NamePart org.springframework.util.ReflectionUtils.getField",
                        "LockName org.springframework.expression.Expression.getValue",
                        // Expressions in annotations, which the bean factory also evaluates.
                        "Trial org.springframework.expression.Expression.getValue",
                        // Only builds a text.
                        "Place org.springframework.util.ClassUtils.getQualifiedMethodName",
                        // Cached values, which each application must register itself.
                        "CacheValueFormat java.lang.reflect.Field.getDeclaringClass",
                        "CacheValueFormat java.lang.reflect.Field.getName",
                        "CacheValueFormat tools.jackson.databind.json.JsonMapper.readValue",
                        "DeclaredCaches org.springframework.core.MethodIntrospector.selectMethods",
                        "ObjectLayout java.lang.reflect.Field.getDeclaringClass",
                        "ObjectLayout java.lang.reflect.Field.getGenericType",
                        "ObjectLayout java.lang.reflect.Field.getName",
                        "ObjectLayout java.lang.reflect.Field.getType",
                        "ObjectLayout org.springframework.beans.BeanUtils.instantiateClass",
                        "ObjectLayout org.springframework.util.ReflectionUtils.getAllDeclaredMethods",
                        "TrustedClasses java.lang.reflect.Field.getGenericType",
                        "TrustedClasses org.springframework.util.ClassUtils.resolveClassName",
                        "ValueDecoder java.lang.reflect.Array.newInstance",
                        "ValueDecoder java.lang.reflect.Field.getType",
                        "ValueDecoder org.springframework.util.ReflectionUtils.setField",
                        "ValueEncoder java.lang.reflect.Field.getType",
                        // Spring Boot registers the bound members of properties classes.
                        "PropertiesBinder org.springframework.beans.BeanUtils.instantiateClass",
                        "KeyPaths java.lang.reflect.Field.getAnnotation",
                        "KeyPaths java.lang.reflect.Field.getName",
                        "KeyPaths org.springframework.beans.BeanUtils.getPropertyDescriptors",
                        "KeyPaths org.springframework.beans.BeanUtils.isSimpleValueType",
                        "KeyPaths org.springframework.util.ReflectionUtils.doWithFields",
                        "PropertiesType java.lang.Class.getDeclaredConstructors",
                        "PropertiesType java.lang.reflect.Field.getModifiers",
                        // The state of properties objects. A native image copies none, and compares the registered
                        // fields.
                        "FollowedBean java.lang.reflect.Field.getName",
                        "DeepCopy java.lang.reflect.Array.newInstance",
                        "DeepCopy java.lang.reflect.Constructor.newInstance",
                        "DeepCopy java.lang.reflect.Field.get",
                        "DeepCopy java.lang.reflect.Field.set",
                        "DeepCopy java.lang.reflect.Field.setAccessible",
                        "DeepCopy org.springframework.beans.BeanUtils.instantiateClass",
                        "ObjectGraph java.lang.reflect.Field.getModifiers",
                        "ObjectGraph org.springframework.beans.BeanUtils.isSimpleValueType",
                        "ObjectGraph org.springframework.util.ReflectionUtils.doWithFields",
                        "SharedStateGuard java.lang.Class.getDeclaredConstructor",
                        "SharedStateGuard org.springframework.beans.BeanUtils.instantiateClass",
                        // Spring registers the injected members of beans.
                        "DeclaredBean java.lang.Class.getDeclaredConstructors",
                        "DeclaredBean org.springframework.util.ReflectionUtils.doWithFields",
                        "DeclaredBean org.springframework.util.ReflectionUtils.doWithMethods",
                        "InjectedValues java.lang.reflect.Field.getModifiers",
                        // Checks for optional libraries.
                        "BindRules org.springframework.util.ClassUtils.isPresent",
                        "BodyTransaction java.lang.Class.getClassLoader",
                        "BodyTransaction org.springframework.util.ClassUtils.isPresent",
                        "CachedCall java.lang.Class.getClassLoader",
                        "CachedCall org.springframework.util.ClassUtils.isPresent",
                        "CallerTransaction java.lang.Class.getClassLoader",
                        "CallerTransaction org.springframework.util.ClassUtils.isPresent",
                        "ConfigFiles java.lang.Class.getClassLoader",
                        "ConfigFiles org.springframework.util.ClassUtils.isPresent",
                        "FormerLock java.lang.Class.getClassLoader",
                        "FormerLock org.springframework.util.ClassUtils.resolveClassName",
                        "IgnoredSettings org.springframework.util.ClassUtils.isPresent",
                        "JobMethod java.lang.Class.getClassLoader",
                        "JobMethod org.springframework.util.ClassUtils.isPresent",
                        "JobResult java.lang.Class.getClassLoader",
                        "JobResult org.springframework.util.ClassUtils.isPresent",
                        "JobTarget java.lang.Class.getClassLoader",
                        "JsonLibraryCheck org.springframework.util.ClassUtils.isPresent",
                        "OnNearCacheCondition org.springframework.util.ClassUtils.isPresent",
                        "SeparateCacheStore org.springframework.util.ClassUtils.isPresent",
                        "RequiredLibraries org.springframework.util.ClassUtils.isPresent",
                        "SyncCacheManager java.lang.Class.getClassLoader",
                        "SyncCacheManager org.springframework.util.ClassUtils.isPresent");
    }

    @Test
    void optionalLibrariesCanBeDetected() {
        assertThat(Stream.of(TransactionSynchronizationManager.class, Mono.class, Yaml.class, RedisClient.class))
                .allSatisfy(type -> assertThat(reflection().onType(type)).accepts(hints));
    }

    @Test
    void declaredStateTypesHaveBindingHints() {
        assertThat(Stream.of(
                        Declared.class.getDeclaredClasses()[0],
                        FieldState.class,
                        SetterState.class,
                        ConstructorState.class,
                        FactoryMethodState.class,
                        TopicBeanState.class,
                        ListenerState.class,
                        NamedListenerState.class,
                        InheritedListenerState.class,
                        Part.class))
                .allSatisfy(this::assertBindingHints);
        assertThat(reflection().onType(Unnamed.class)).rejects(hints);
    }

    @Test
    void annotatedMethodsHaveInvocationHints() {
        assertThat(Stream.of(Jobs.class, Inherited.class, WorkImplementation.class, Work.class)
                        .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                        .filter(method -> !method.isSynthetic()))
                .isNotEmpty()
                .allSatisfy(method ->
                        assertThat(reflection().onMethodInvocation(method)).accepts(hints));
    }

    @Test
    void proxiesAreGeneratedAtBuildTime() {
        assertThat(reflection()
                        .onType(TypeReference.of(Jobs.class.getName() + "$$SpringCGLIB$$0"))
                        .withMemberCategory(MemberCategory.INVOKE_DECLARED_CONSTRUCTORS))
                .accepts(hints);
    }

    @Test
    void lockExpressionRootAndArgumentsHaveHints() throws Exception {
        assertThat(reflection().onMethodInvocation(Order.class.getMethod("id"))).accepts(hints);
        Class<?> call = Class.forName("io.distsync.boot.internal.lock.LockedCall");
        assertThat(call.getMethods())
                .filteredOn(it -> it.getDeclaringClass() == call)
                .isNotEmpty()
                .allSatisfy(getter ->
                        assertThat(reflection().onMethodInvocation(getter)).accepts(hints));
    }

    @Test
    void propertiesHaveBindingHints() {
        assertThat(CODE.stream()
                        .filter(type -> type.isAnnotatedWith(ConfigurationProperties.class))
                        .flatMap(type -> withNested(type.reflect()))
                        .filter(type -> type.isRecord() && !Modifier.isPrivate(type.getModifiers())))
                .hasSizeGreaterThan(10)
                .allSatisfy(type -> assertThat(type.getDeclaredConstructors())
                        .filteredOn(RuntimeHintsTest::binds)
                        .isNotEmpty()
                        .allSatisfy(constructor -> assertThat(reflection().onConstructorInvocation(constructor))
                                .accepts(hints)));
    }

    /** Spring Boot binds with the annotated constructor, or else with the canonical one. */
    private static boolean binds(Constructor<?> constructor) {
        Class<?> type = constructor.getDeclaringClass();
        return Arrays.stream(type.getDeclaredConstructors())
                        .anyMatch(any -> any.isAnnotationPresent(ConstructorBinding.class))
                ? constructor.isAnnotationPresent(ConstructorBinding.class)
                : constructor.getParameterCount() == type.getRecordComponents().length;
    }

    @Test
    void endpointOperationsAndResponsesHaveHints() {
        assertThat(Stream.of(SyncEndpoint.class, SyncEndpointWebExtension.class)
                        .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                        .filter(method -> method.isAnnotationPresent(ReadOperation.class)))
                .hasSize(3)
                .allSatisfy(operation ->
                        assertThat(reflection().onMethodInvocation(operation)).accepts(hints));
        assertThat(Stream.of(SyncEndpoint.class, RecipeDescriptors.class)
                        .flatMap(type -> Arrays.stream(type.getDeclaredClasses())))
                .hasSizeGreaterThan(10)
                .allSatisfy(this::assertBindingHints);
        assertBindingHints(SyncStatus.ListenerStatus.class);
        assertBindingHints(CODE.get("io.distsync.boot.internal.backup.SyncBackupEndpoint$Backup")
                .reflect());
    }

    @Test
    void springFactoriesHaveConstructorHints() throws Exception {
        Properties factories = PropertiesLoaderUtils.loadProperties(
                new FileSystemResource(Path.of("src", "main", "resources", "META-INF", "spring.factories")));
        assertThat(factories.values().stream()
                        .flatMap(names -> Stream.of(names.toString().split(","))))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(reflection()
                                .onType(TypeReference.of(name))
                                .withMemberCategory(MemberCategory.INVOKE_DECLARED_CONSTRUCTORS))
                        .accepts(hints));
    }

    private static String target(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getName();
    }

    private void assertBindingHints(Class<?> type) {
        if (!type.isInterface()) {
            assertThat(reflection()
                            .onType(type)
                            .withMemberCategories(
                                    MemberCategory.INVOKE_DECLARED_CONSTRUCTORS, MemberCategory.ACCESS_DECLARED_FIELDS))
                    .as(type.getName())
                    .accepts(hints);
        }
        if (type.isRecord()) {
            assertThat(Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor))
                    .allSatisfy(accessor -> assertThat(reflection().onMethodInvocation(accessor))
                            .accepts(hints));
        }
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return Stream.concat(
                Stream.of(type), Arrays.stream(type.getDeclaredClasses()).flatMap(RuntimeHintsTest::withNested));
    }

    record FieldState() {}

    record SetterState() {}

    record ConstructorState() {}

    record FactoryMethodState() {}

    record TopicBeanState() {}

    record ListenerState(Part part) {}

    record NamedListenerState(List<Part> parts) {}

    record InheritedListenerState() {}

    record Part(int number) {}

    record Unnamed() {}

    record Order(String id) {}

    /** Also enables the properties that need the {@code sync:} import. */
    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties({SyncConfigProperties.class, SyncConfigEndpointProperties.class})
    @AutoConfigurationPackage(basePackageClasses = Declared.class)
    @Import({Jobs.class, Inheriting.class, WorkImplementation.class})
    static class Application {

        @Autowired
        ObjectProvider<DistributedSync<Map<String, FieldState>>> field;

        @Bean
        Topic<TopicBeanState> topic() {
            return Topic.of("bean", TopicBeanState.class);
        }

        @Bean
        String made(DistributedSync<FactoryMethodState> handle) {
            return handle + " and " + Topic.of("unnamed", Unnamed.class);
        }
    }

    static class Jobs {

        Jobs(DistributedSync<ConstructorState> handle) {}

        @Autowired
        void set(SyncMap<SetterState> map) {}

        @SyncListener
        void listen(Versioned<ListenerState> state) {}

        @SyncListener(topic = "named")
        void listen(NamedListenerState state) {}

        @SyncLocked("order:#{#order.id}")
        void locked(Order order) {}

        @LeaderOnly("importer")
        void leading() {}

        @EachShard("tenants")
        void sharded() {}

        @SyncJob(name = "job", cron = "-")
        void job() {}
    }

    static class Inherited<T> {

        @SyncListener
        void listen(T state) {}
    }

    static class Inheriting extends Inherited<InheritedListenerState> {}

    interface Work {

        void work();

        void more();
    }

    static class WorkImplementation implements Work {

        @Override
        @SyncLocked("work")
        public void work() {}

        @Override
        public void more() {}
    }
}
