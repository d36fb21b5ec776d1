package io.distsync.boot.internal.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.internal.EndpointWritesConfiguration;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.EndpointExtension;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

@SlowTest
class EndpointAccessTest extends EndpointAccessConformance {

    EndpointAccessTest() {
        super("syncprojections", 2);
    }

    @Override
    WebApplicationContextRunner withEndpoint(WebApplicationContextRunner application) {
        return application
                .withConfiguration(AutoConfigurations.of(SyncEventAutoConfiguration.class))
                .withUserConfiguration(Ledger.class);
    }

    static class Ledger {

        @Bean
        EventStore<Integer> ledger(SyncService service) {
            return EventStore.open(
                    service, "ledger", EventTypes.of(Integer.class).with("amount", Integer.class));
        }
    }

    @Test
    void newEndpointsWithWritesNeedTheirOwnAccessProperty() {
        JavaClasses starter = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.distsync.boot");

        assertThat(openedByTheDefault(starter))
                .as("endpoints whose @Bean method lacks @ConditionalOnProperty(\"management.endpoint.ID.access\")")
                .isNotEmpty()
                .isSubsetOf(EndpointWritesConfiguration.ENDPOINTS);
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
