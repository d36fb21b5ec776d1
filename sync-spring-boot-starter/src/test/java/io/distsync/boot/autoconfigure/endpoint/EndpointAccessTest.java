package io.distsync.boot.autoconfigure.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.EndpointExtension;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class EndpointAccessTest {

    /** These endpoints were released with Spring Boot's rules for access. Do not extend the list. */
    private static final Set<String> RELEASED = Set.of("syncconfig", "syncprojections", "syncraft");

    @ParameterizedTest
    @CsvSource({
        "endpoints.enabled-by-default=true, true",
        "endpoints.access.default=unrestricted, true",
        "endpoints.access.default=unrestricted endpoint.sync.access=none, true",
        "endpoints.access.default=read-only, false",
        "endpoint.syncraft.access=unrestricted, false",
        "endpoints.enabled-by-default=true endpoint.syncraft.access=unrestricted, false",
        "endpoints.enabled-by-default=true endpoint.syncraft.enabled=true, false",
        "endpoints.enabled-by-default=true endpoints.access.max-permitted=read-only, false",
        "endpoints.enabled-by-default=true endpoints.web.exposure.exclude=syncraft, false"
    })
    void warnsIfOnlyTheGlobalDefaultOpensWrites(String settings, boolean warns, CapturedOutput output) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        SyncAutoConfiguration.class,
                        SyncRaftAutoConfiguration.class,
                        SyncEndpointAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withBean(RaftSyncBackend.class, EndpointAccessTest::member)
                .withPropertyValues("management.endpoints.web.exposure.include=*")
                .withPropertyValues(Stream.of(settings.split(" "))
                        .map(setting -> "management." + setting)
                        .toArray(String[]::new))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll().lines().filter(line -> line.contains("opens the write operations")))
                .hasSize(warns ? 1 : 0)
                .allMatch(line -> line.contains("Set management.endpoint.syncraft.access"));
    }

    private static RaftSyncBackend member() {
        RaftSyncBackend member = Mockito.mock(RaftSyncBackend.class);
        Mockito.when(member.info()).thenReturn(BackendInfo.of("raft"));
        return member;
    }

    @Test
    void newEndpointsWithWritesNeedTheirOwnAccessProperty() {
        JavaClasses starter = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.distsync.boot");

        assertThat(openedByTheDefault(starter))
                .as("endpoints whose @Bean method lacks @ConditionalOnProperty(\"management.endpoint.ID.access\")")
                .isEqualTo(RELEASED);
    }

    @Test
    void ruleAcceptsOnlyAGuardedEndpoint() {
        ClassFileImporter importer = new ClassFileImporter();

        assertThat(openedByTheDefault(importer.importClasses(Unguarded.class))).containsExactly("future");
        assertThat(openedByTheDefault(importer.importClasses(Guarded.class))).isEmpty();
    }

    /** Returns the ids of the endpoints with writes that exist without their own {@code access} property. */
    private static Set<String> openedByTheDefault(JavaClasses classes) {
        Set<String> ids = new TreeSet<>();
        for (JavaClass type : classes) {
            for (Method factory : type.reflect().getDeclaredMethods()) {
                if (factory.isAnnotationPresent(Bean.class) && hasWrites(factory.getReturnType())) {
                    String id = idOf(factory.getReturnType());
                    ConditionalOnProperty guard = factory.getAnnotation(ConditionalOnProperty.class);
                    if (guard == null
                            || guard.matchIfMissing()
                            || !List.of(guard.value()).contains("management.endpoint." + id + ".access")) {
                        ids.add(id);
                    }
                }
            }
        }
        return ids;
    }

    private static boolean hasWrites(Class<?> type) {
        return Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                .anyMatch(method -> method.isAnnotationPresent(WriteOperation.class)
                        || method.isAnnotationPresent(DeleteOperation.class));
    }

    private static String idOf(Class<?> type) {
        MergedAnnotations annotations = MergedAnnotations.from(type);
        return annotations.isPresent(EndpointExtension.class)
                ? idOf(annotations.get(EndpointExtension.class).getClass("endpoint"))
                : annotations.get(Endpoint.class).getString("id");
    }

    @WebEndpoint(id = "future", defaultAccess = Access.READ_ONLY)
    static class FutureEndpoint {

        @DeleteOperation
        void delete() {}
    }

    static class Unguarded {

        @Bean
        FutureEndpoint endpoint() {
            return new FutureEndpoint();
        }
    }

    static class Guarded {

        @Bean
        @ConditionalOnProperty("management.endpoint.future.access")
        FutureEndpoint endpoint() {
            return new FutureEndpoint();
        }
    }
}
