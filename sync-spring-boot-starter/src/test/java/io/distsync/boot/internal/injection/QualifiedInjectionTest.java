package io.distsync.boot.internal.injection;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.Room;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Tests injection when several topics have the same state type. */
class QualifiedInjectionTest {

    private final ApplicationContextRunner rooms = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
            .withUserConfiguration(Rooms.class);

    @Test
    void qualifierSelectsTheTopicBean() {
        rooms.withBean(ByName.class).run(context -> {
            ByName bean = context.getBean(ByName.class);
            assertThat(bean.one().topic().name()).isEqualTo("room:lobby");
            assertThat(bean.one().get()).isEqualTo(new Room("lobby"));
            assertThat(bean.other().getObject().topic().name()).isEqualTo("room:attic");
            assertThat(bean.map().topic().name()).isEqualTo("room:attic");
        });
    }

    @Test
    void listingAllBeansOpensNoHandle() {
        rooms.withBean(AllBeans.class).run(context -> {
            assertThat(context.getBeansOfType(Object.class).values())
                    .doesNotHaveAnyElementsOfTypes(DistributedSync.class, SyncMap.class);
            assertThat(context.getBean(AllBeans.class).beans())
                    .doesNotHaveAnyElementsOfTypes(DistributedSync.class, SyncMap.class);
        });
    }

    record AllBeans(List<Object> beans) {}

    @Test
    void aliasesAndQualifiersOfTheTopicBeanSelectItToo() {
        rooms.withBean(ByQualifier.class).run(context -> {
            ByQualifier bean = context.getBean(ByQualifier.class);
            assertThat(bean.byAlias().topic().name()).isEqualTo("room:attic");
            assertThat(bean.byValue().topic().name()).isEqualTo("room:cellar");
            assertThat(bean.byAnnotation().topic().name()).isEqualTo("room:cellar");
        });
    }

    @Test
    void nameOfTheInjectionPointSelectsTheTopicBean() {
        rooms.withBean(ByParameterName.class).run(context -> {
            ByParameterName bean = context.getBean(ByParameterName.class);
            assertThat(bean.lobby().topic().name()).isEqualTo("room:lobby");
            assertThat(bean.attic().topic().name()).isEqualTo("room:attic");
        });
    }

    @Test
    void primaryTopicBeanIsInjectedWithoutAQualifier() {
        rooms.withUserConfiguration(MainRoom.class)
                .withBean(ByParameterName.class)
                .withBean(Unqualified.class)
                .run(context -> {
                    assertThat(context.getBean(Unqualified.class).room().topic().name())
                            .isEqualTo("room:main");
                    assertThat(context.getBean(ByParameterName.class)
                                    .lobby()
                                    .topic()
                                    .name())
                            .isEqualTo("room:main");
                });
    }

    @Test
    void missingQualifierFailsStartup() {
        rooms.withBean(Unqualified.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("parameter 0 of the constructor of " + Unqualified.class.getName())
                        .hasMessageContaining("[attic, cellar, lobby]"));
    }

    @Test
    void qualifiedTopicOfAnotherTypeFailsStartup() {
        rooms.withBean(OfOtherType.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining(Room.class.getName())
                        .hasMessageContaining(AppState.class.getName()));
    }

    @Test
    void qualifiedCustomHandleTakesPrecedence() {
        rooms.withUserConfiguration(OwnHandle.class)
                .withBean(ByOwnName.class)
                .run(context ->
                        assertThat(context.getBean(ByOwnName.class).room()).isSameAs(context.getBean("ownRoom")));
    }

    @Test
    void mapIsInjectedByTheTypeOfItsEntries() {
        rooms.withBean(OfMaps.class).run(context -> {
            OfMaps bean = context.getBean(OfMaps.class);
            bean.states().put("a", new AppState(1, ""));
            assertThat(bean.states().topic().name()).isEqualTo("app_state");
            assertThat(bean.optional().orElseThrow().get("a").orElseThrow().value())
                    .isEqualTo(new AppState(1, ""));
            assertThat(bean.lobby().topic().name()).isEqualTo("room:lobby");
        });
    }

    record ByName(
            @Qualifier("lobby") DistributedSync<Room> one,
            @Qualifier("attic") ObjectProvider<DistributedSync<Room>> other,
            @Qualifier("attic") SyncMap<Room> map) {}

    record ByQualifier(
            @Qualifier("loft") DistributedSync<Room> byAlias,
            @Qualifier("below") DistributedSync<Room> byValue,
            @Cold DistributedSync<Room> byAnnotation) {}

    record ByParameterName(DistributedSync<Room> lobby, DistributedSync<Room> attic) {}

    record Unqualified(DistributedSync<Room> room) {}

    record OfOtherType(@Qualifier("lobby") DistributedSync<AppState> state) {}

    record ByOwnName(@Qualifier("ownRoom") DistributedSync<Room> room) {}

    record OfMaps(SyncMap<AppState> states, Optional<SyncMap<AppState>> optional, SyncMap<Room> lobby) {}

    @Qualifier
    @Retention(RetentionPolicy.RUNTIME)
    @interface Cold {}

    @Configuration(proxyBeanMethods = false)
    static class Rooms {

        @Bean
        Topic<Room> lobby() {
            return Topic.of("room:lobby", Room.class).withInitial(() -> new Room("lobby"));
        }

        @Bean({"attic", "loft"})
        Topic<Room> upstairs() {
            return Topic.of("room:attic", Room.class);
        }

        @Bean
        @Cold
        @Qualifier("below")
        Topic<Room> cellar() {
            return Topic.of("room:cellar", Room.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class MainRoom {

        @Bean
        @Primary
        Topic<Room> main() {
            return Topic.of("room:main", Room.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnHandle {

        @Bean
        DistributedSync<Room> ownRoom(@Qualifier("lobby") Topic<Room> lobby, SyncService service) {
            return service.sync(lobby);
        }
    }
}
