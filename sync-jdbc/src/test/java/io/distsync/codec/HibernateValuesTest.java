package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.hibernate.Hibernate;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the codec's refusal of Hibernate's lazy objects, and the remedy that it names. */
@SlowTest
class HibernateValuesTest {

    private static final String OWNER = "{\"id\":1,\"pets\":[\"Leo\"]}";

    @AutoClose
    private static final SessionFactory SESSIONS = new Configuration()
            .addAnnotatedClass(Owner.class)
            .setProperty("hibernate.connection.url", "jdbc:h2:mem:values")
            .setProperty("hibernate.hbm2ddl.auto", "create")
            .buildSessionFactory();

    @Entity(name = "Owner")
    public static class Owner {

        @Id
        private long id = 1;

        @ElementCollection
        private List<String> pets = new ArrayList<>();

        public long getId() {
            return id;
        }

        public List<String> getPets() {
            return pets;
        }

        public void setPets(List<String> pets) {
            this.pets = pets;
        }
    }

    record Visit(Owner owner) {}

    record Owners(List<Owner> all) {}

    record Tolerant(
            @JsonIgnoreProperties("hibernateLazyInitializer")
            Owner owner) {}

    @BeforeAll
    static void insert() {
        Owner owner = new Owner();
        owner.getPets().add("Leo");
        SESSIONS.inTransaction(session -> session.persist(owner));
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "property", "element"})
    void proxyIsRefusedWithTheRemedy(String place) {
        SESSIONS.inSession(session -> assertRefused(wrap(session.getReference(Owner.class, 1L), place)));
        assertRefused(wrap(SESSIONS.fromSession(session -> session.getReference(Owner.class, 1L)), place));
    }

    @Test
    void unloadedCollectionIsRefusedWithTheRemedy() {
        assertRefused(SESSIONS.fromSession(session -> session.find(Owner.class, 1L)));
    }

    @Test
    void remedyMakesTheEntityStorable() {
        Owner loaded = SESSIONS.fromSession(session -> {
            Owner owner = Hibernate.unproxy(session.getReference(Owner.class, 1L), Owner.class);
            Hibernate.initialize(owner.getPets());
            return owner;
        });

        assertThat(encode(loaded)).isEqualTo(OWNER);
        assertThat(encode(new Visit(loaded))).contains(OWNER);
    }

    @Test
    void proxyThatSurvivesIsAccepted() {
        SESSIONS.inSession(session -> assertThat(encode(new Tolerant(session.getReference(Owner.class, 1L))))
                .contains(OWNER));
    }

    @Test
    void cacheCopiesAnEntityWithItsLoadedCollection() {
        try (SyncService service = SyncService.using(LocalSyncBackend.create());
                SyncCaches caches = SyncCaches.using(service)) {
            SyncCache<Long, Owner> owners = caches.cache("owners", Owner.class, CacheOptions.defaults());
            owners.put(1L, SESSIONS.fromSession(session -> {
                Owner owner = session.getReference(Owner.class, 1L);
                Hibernate.initialize(owner.getPets());
                return owner;
            }));

            Objects.requireNonNull(owners.get(1L, id -> null)).getPets().clear();

            assertThat(Objects.requireNonNull(owners.get(1L, id -> null)).getPets())
                    .containsExactly("Leo");
        }
    }

    private static Object wrap(Owner owner, String place) {
        return switch (place) {
            case "property" -> new Visit(owner);
            case "element" -> new Owners(List.of(owner));
            default -> owner;
        };
    }

    private static void assertRefused(Object value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(value))
                .withMessageContainingAll("Hibernate.unproxy", "Hibernate.initialize")
                .withMessageNotContainingAny("@JsonTypeInfo", "add getters");
    }

    private static String encode(Object value) {
        Class<?> type = value instanceof Owner ? Owner.class : value.getClass();
        return new String(Codec.json().format(type).encode(value), StandardCharsets.UTF_8);
    }
}
