package io.distsync.boot.jdbc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.OptimisticLock;
import org.hibernate.cfg.Configuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;

/** Tests that a hit behaves as the result of the cached method does, with the collections of Hibernate and Guava. */
@SlowTest
@SuppressWarnings("ReferenceEquality") // A child must refer to its own parent.
class CachedEntitiesTest {

    private static final Class<?> LETTER = Letter.enhanced();

    @AutoClose
    private static final SessionFactory SESSIONS = new Configuration()
            .addAnnotatedClasses(Team.class, Player.class, Article.class, Note.class, Memo.class, LETTER)
            .setProperty("hibernate.connection.url", "jdbc:h2:mem:cached")
            .setProperty("hibernate.hbm2ddl.auto", "create")
            .buildSessionFactory();

    /** Compares all fields, as Lombok's {@code @Data} does. */
    @Entity(name = "Team")
    static class Team {
        @Id
        @GeneratedValue
        long id;

        String name = "a";

        @OneToMany(mappedBy = "team", cascade = CascadeType.ALL)
        List<Player> players = new ArrayList<>();

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Team that && id == that.id && players.equals(that.players);
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, players);
        }
    }

    @Entity(name = "Player")
    static class Player {
        @Id
        @GeneratedValue
        long id;

        @ManyToOne
        @Nullable
        Team team;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Player that && id == that.id && Objects.equals(team, that.team);
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, team);
        }
    }

    @Entity(name = "Article")
    public static class Article {
        @Id
        @GeneratedValue
        public long id;

        @Version
        public int version;

        @ElementCollection(fetch = FetchType.EAGER)
        public List<String> tags = new ArrayList<>(List.of("a"));

        @ElementCollection(fetch = FetchType.EAGER)
        public Set<String> authors = new HashSet<>(Set.of("b"));

        @ElementCollection(fetch = FetchType.EAGER)
        @OptimisticLock(excluded = true) // Hibernate treats each merged map as changed.
        public Map<String, String> titles = new HashMap<>(Map.of("en", "c"));
    }

    @Entity(name = "Note")
    public static class Note {
        @Id
        @GeneratedValue
        long id;

        String text = "a";

        @ElementCollection(fetch = FetchType.EAGER)
        Set<String> tags = new HashSet<>(Set.of("a"));

        @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.PERSIST)
        @Nullable
        Note parent;
    }

    @Entity(name = "Memo")
    public static class Memo extends Note {}

    @EnableCaching
    static class Caching {}

    private static void withCache(Consumer<Cache> test) {
        new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local", "sync.cache.enabled=true")
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
                .withUserConfiguration(Caching.class)
                .run(context -> test.accept(
                        requireNonNull(context.getBean(CacheManager.class).getCache("values"))));
    }

    private static <T> T hit(Cache cache, Class<T> type) {
        return requireNonNull(cache.get(1, type));
    }

    private static long newTeam() {
        Team team = new Team();
        for (int i = 0; i < 2; i++) {
            team.players.add(new Player());
            team.players.get(i).team = team;
        }
        SESSIONS.inTransaction(session -> session.persist(team));
        return team.id;
    }

    private static Article newArticle() {
        Article article = new Article();
        SESSIONS.inTransaction(session -> session.persist(article));
        return SESSIONS.fromSession(session -> session.find(Article.class, article.id));
    }

    private static Team loaded(Session session, long id) {
        Team team = session.find(Team.class, id);
        Hibernate.initialize(team.players);
        return team;
    }

    @Test
    void entityWhoseChildrenReferBackIsAPrivateCopyWithAHashCode() {
        long id = newTeam();
        withCache(cache -> {
            cache.put(1, SESSIONS.fromSession(session -> loaded(session, id)));
            hit(cache, Team.class).players.clear();

            Team hit = hit(cache, Team.class);

            assertThat(new HashSet<>(hit.players)).hasSize(2).allMatch(player -> player.team == hit);
        });
    }

    @Test
    void savingAnUnchangedHitKeepsItsVersion() {
        withCache(cache -> {
            cache.put(1, newArticle());

            for (int i = 0; i < 2; i++) {
                assertThat(SESSIONS.fromTransaction(session -> session.merge(hit(cache, Article.class))).version)
                        .isZero();
            }
        });
    }

    @Test
    void savingAnUnchangedHitOfATypedCacheKeepsItsVersion() {
        try (SyncService service = SyncService.local();
                SyncCaches caches = SyncCaches.using(service)) {
            SyncCache<Long, Article> articles = caches.cache("articles", Article.class, CacheOptions.defaults());
            articles.put(1L, newArticle());

            assertThat(SESSIONS.fromTransaction(session -> session.merge(articles.get(1L, id -> null))).version)
                    .isZero();
        }
    }

    @Test
    void savingAChangedHitStoresTheChange() {
        withCache(cache -> {
            cache.put(1, newArticle());
            Article hit = hit(cache, Article.class);
            hit.tags.add("b");

            SESSIONS.inTransaction(session -> session.merge(hit));

            assertThat(hit(cache, Article.class).tags).containsExactly("a");
            assertThat(SESSIONS.fromSession(session -> session.find(Article.class, hit.id)).tags)
                    .containsExactlyInAnyOrder("a", "b");
        });
    }

    @Test
    void hitCanBeMergedAfterTheFirstCallerHasLoadedItsCollection() {
        long id = newTeam();
        withCache(cache -> {
            SESSIONS.inSession(session -> {
                Team team = session.find(Team.class, id);
                cache.put(1, team);
                Hibernate.initialize(team.players);
            });
            Team hit = hit(cache, Team.class);
            hit.name = "b";

            SESSIONS.inTransaction(session -> session.merge(hit));

            assertThat(hit.players).allMatch(player -> player.team == hit);
            assertThat(SESSIONS.fromSession(session -> session.find(Team.class, id)).name)
                    .isEqualTo("b");
        });
    }

    private static long newNote(@Nullable Note parent) {
        Note note = new Note();
        note.parent = parent;
        SESSIONS.inTransaction(session -> session.persist(note));
        return note.id;
    }

    @Test
    void hitOfAnEntityThatWasCachedBeforeItsFlushCanBeSaved() {
        long id = newNote(null);
        withCache(cache -> {
            SESSIONS.inTransaction(session -> {
                Note note = session.find(Note.class, id);
                note.tags.add("b");
                cache.put(1, note);
            });
            Note hit = hit(cache, Note.class);
            hit.tags.remove("b");

            SESSIONS.inTransaction(session -> session.merge(hit));

            assertThat(SESSIONS.fromSession(session -> session.find(Note.class, id)).tags)
                    .containsExactly("a");
        });
    }

    @Test
    void collectionOfAHitCanBeGivenToAnotherEntity() {
        long id = newNote(null);
        withCache(cache -> {
            cache.put(1, SESSIONS.fromSession(session -> session.find(Note.class, id)));
            Note other = new Note();
            other.tags = hit(cache, Note.class).tags;

            SESSIONS.inTransaction(session -> session.persist(other));

            assertThat(List.of(id, other.id))
                    .allSatisfy(each -> assertThat(SESSIONS.fromSession(session -> session.find(Note.class, each)).tags)
                            .containsExactly("a"));
        });
    }

    @Test
    void collectionIsCopiedWithoutItsOwner() {
        long id = newNote(new Note());
        withCache(cache -> {
            cache.put(1, SESSIONS.fromSession(session -> session.find(Note.class, id).tags));
            hit(cache, Set.class).clear();

            assertThat(hit(cache, Set.class).size()).isOne();
        });
    }

    @Test
    void loadedProxyOfASubclassIsCopied() {
        long id = newNote(new Memo());
        withCache(cache -> SESSIONS.inSession(session -> {
            Note note = session.find(Note.class, id);
            Hibernate.initialize(note.parent);
            cache.put(1, note);
            hit(cache, Note.class).text = "b";

            assertThat(hit(cache, Note.class).text).isEqualTo("a");
        }));
    }

    @Test
    @SuppressWarnings("unchecked") // A letter accepts a text.
    void enhancedEntityIsCopiedOnceItsAttributesAreLoaded() {
        SESSIONS.inTransaction(session -> session.persist(BeanUtils.instantiateClass(LETTER)));
        withCache(cache -> SESSIONS.inSession(session -> {
            Object managed = session.find(LETTER, 1L);
            cache.put(1, managed);
            assertThat(hit(cache, Supplier.class).get()).isEqualTo("text");

            cache.put(1, managed);
            hit(cache, Consumer.class).accept("changed");
            assertThat(hit(cache, Supplier.class).get()).isEqualTo("text");
        }));
    }

    @Test
    void listOfSharedEntitiesIsPrivate() {
        long id = newTeam();
        withCache(cache -> SESSIONS.inSession(session -> {
            cache.put(1, new ArrayList<>(List.of(session.find(Team.class, id))));
            hit(cache, List.class).clear();

            assertThat(((Team) hit(cache, List.class).get(0)).players).hasSize(2);
        }));
    }

    /** Has no {@code equals}. */
    static final class Part implements Serializable {
        private static final long serialVersionUID = 1L;

        final int number;

        @SuppressWarnings("serial") // The content may not be serializable.
        final @Nullable Object content;

        Part(int number, @Nullable Object content) {
            this.number = number;
            this.content = content;
        }
    }

    @Test
    void setWhoseComparatorLooksUpItsElementsKeepsThem() {
        List<Part> parts =
                IntStream.range(0, 3).mapToObj(i -> new Part(i, new int[1])).toList();
        withCache(cache -> {
            Set<Part> ranking = new TreeSet<>(Comparator.comparing(parts::indexOf));
            ranking.addAll(parts);
            cache.put(1, ranking);

            assertThat(hit(cache, Set.class).size()).isEqualTo(3);
        });
    }

    record Ranking(Map<String, Integer> scores, Set<String> names) {}

    @Test
    void comparatorSeesTheOtherPartsOfItsHit() {
        Map<String, Integer> scores = new HashMap<>(Map.of("a", 2));
        Ranking ranking = new Ranking(scores, new TreeSet<>(Comparator.comparing(scores::get)));
        ranking.names().add("a");
        withCache(cache -> {
            cache.put(1, ranking);
            Ranking hit = hit(cache, Ranking.class);

            hit.scores().put("b", 1);
            hit.names().add("b");

            assertThat(hit.names()).containsExactly("b", "a");
        });
    }

    @Test
    void tableOfALibraryThatHashesIdentitiesIsCopiedBySerialization() {
        HashBiMap<String, Part> parts = HashBiMap.create(Map.of("a", new Part(1, new int[1])));
        withCache(cache -> {
            cache.put(1, parts);
            hit(cache, HashBiMap.class).clear();

            HashBiMap<?, ?> hit = hit(cache, HashBiMap.class);

            assertThat(hit.inverse().get(hit.get("a"))).isEqualTo("a");
        });
    }

    @Test
    void generatedGraphsGiveTheSameAnswersForAHit() {
        long team = newTeam();
        long article = newArticle().id;
        withCache(cache -> {
            int copies = 0;
            for (int seed = 0; seed < 400; seed++) {
                try (Session session = SESSIONS.openSession()) {
                    Object miss = new Graphs(new Random(seed), session, team, article).next(3);
                    cache.put(1, miss);
                    Object answers = answersOf(miss);
                    Object hit = hit(cache, Object.class);

                    assertThat(answersOf(hit)).as("seed %d", seed).isEqualTo(answers);
                    copies += hit == miss ? 0 : 1;
                }
            }
            assertThat(copies).as("private copies").isGreaterThan(150);
        });
    }

    private record Graphs(Random random, Session session, long team, long article) {

        Object next(int depth) {
            if (depth == 0) {
                return switch (random.nextInt(12)) {
                    case 0 -> session.find(Team.class, team);
                    case 1, 2 -> loaded(session, team);
                    case 3, 4 -> session.find(Article.class, article);
                    default -> new ArrayList<>(List.of(random.nextInt(9)));
                };
            }
            List<Part> parts = IntStream.range(0, 1 + random.nextInt(3))
                    .mapToObj(i -> new Part(i, next(random.nextInt(depth))))
                    .toList();
            Comparator<Part> order = random.nextBoolean()
                    ? (one, other) -> one.number - other.number
                    : Comparator.comparing(parts::indexOf);
            return switch (random.nextInt(11)) {
                case 0 -> ImmutableList.copyOf(parts);
                case 1 -> ImmutableSet.copyOf(parts);
                case 2 -> ImmutableSortedSet.copyOf(order, parts);
                case 3 -> Maps.toMap(parts, part -> part.number);
                case 4 -> HashBiMap.create(Maps.uniqueIndex(parts, part -> part.number));
                case 5 -> HashMultiset.create(parts);
                case 6 -> {
                    Multimap<String, Part> groups = LinkedHashMultimap.create();
                    groups.putAll("all", parts);
                    yield groups;
                }
                case 7 -> filled(new TreeSet<>(order), parts);
                case 8 -> filled(new PriorityQueue<>(order), parts);
                case 9 -> new LinkedHashSet<>(parts);
                default -> new ArrayList<>(parts);
            };
        }

        private static Object filled(Collection<Part> empty, List<Part> parts) {
            empty.addAll(parts);
            return empty;
        }
    }

    /** Returns what a caller can find out about a value: its content, its lookups, its order and its references. */
    private static Object answersOf(@Nullable Object value) {
        if (value instanceof Part part) {
            return List.of(part.number, answersOf(part.content));
        } else if (value instanceof Team team) {
            return List.of(team.id, new HashSet<>(team.players).size(), team.players.get(0).team == team);
        } else if (value instanceof Article article) {
            return Stream.of(article.tags, article.authors, article.titles)
                    .map(each -> List.of(each.getClass(), each.toString()))
                    .toList();
        } else if (value instanceof Multimap<?, ?> groups) {
            return answersOf(groups.asMap());
        } else if (value instanceof Map<?, ?> map) {
            return List.of(answersOf(map.keySet()), answersOf(map.values()));
        } else if (value instanceof PriorityQueue<?> queue) {
            return answersOf(sorted(queue));
        } else if (value instanceof Collection<?> elements) {
            Stream<Object> answers = elements.stream().map(each -> List.of(elements.contains(each), answersOf(each)));
            return value instanceof HashMultiset ? Set.copyOf(answers.toList()) : answers.toList();
        }
        return String.valueOf(value);
    }

    /** Sorts the elements of a queue by its comparator, beginning with their reverse order. */
    private static <E> List<E> sorted(PriorityQueue<E> queue) {
        List<E> elements = new ArrayList<>(ImmutableList.copyOf(queue).reverse());
        elements.sort(queue.comparator());
        return elements;
    }
}
