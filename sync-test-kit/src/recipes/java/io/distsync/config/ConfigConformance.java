package io.distsync.config;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.DEFAULT_PAYLOAD_LIMIT;
import static io.distsync.testsupport.prerequisite.Prerequisite.SERIALIZES;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.FeedState;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of live configuration. Every backend runs this suite. */
@Tag("configuration")
public abstract class ConfigConformance extends RecipeConformance {

    private static final String DEFAULT = ConfigDocument.DEFAULT_PROFILE;
    private static final List<String> PROD = List.of("prod");

    record Pool(int min, int max) {

        static Pool bind(ConfigSnapshot snapshot) {
            Map<String, String> values = snapshot.values();
            Pool pool = new Pool(
                    Integer.parseInt(values.getOrDefault("min", "0")),
                    Integer.parseInt(values.getOrDefault("max", "10")));
            if (pool.min > pool.max) {
                throw new InvalidConfigException(List.of("min exceeds max"));
            }
            return pool;
        }
    }

    private final class Node extends RecipeNodes.Node implements ConfigPolicy {

        final SyncConfig config = SyncConfig.builder(service(), nodes.unique("orders"))
                .policy(this)
                .build();
        final Queue<Runnable> duringValidation = new ArrayDeque<>();

        Node() {
            super(nodes);
        }

        @Override
        public List<String> profilesWith(String profile) {
            return List.of("prod", profile);
        }

        @Override
        public void validate(ConfigSnapshot candidate) {
            Pool.bind(candidate);
            Optional.ofNullable(duringValidation.poll()).ifPresent(Runnable::run);
        }

        void force(String profile, String key, String value) {
            apply(ConfigChange.of(config.read(profile)).set(key, value).force());
        }

        void apply(ConfigChange change) {
            assertThat(config.write(change).isApplied()).isTrue();
        }

        LiveConfig<Pool> watch() {
            LiveConfig<Pool> pool = config.watch(ConfigSnapshot.empty(PROD), Pool::bind);
            eventually().until(() -> pool.status().feed() == FeedState.CURRENT);
            return pool;
        }

        @Override
        protected void closeRecipe() {
            config.close();
        }
    }

    private static List<Pool> record(LiveConfig<Pool> pool) {
        List<Pool> seen = new CopyOnWriteArrayList<>();
        pool.onChange(seen::add);
        return seen;
    }

    @Test
    @DisplayName("G1: all nodes see the same sequence of objects, and the keys of a change together")
    void nodesSeeTheSameSequence() {
        Node writer = new Node();
        List<Pool> here = record(writer.watch());
        List<Pool> there = record(new Node().watch());
        List<Pool> expected = new ArrayList<>(List.of(new Pool(0, 10)));

        for (int i = 1; i <= 10; i++) {
            writer.apply(
                    ConfigChange.of(DEFAULT, i - 1).set("max", "" + (10 + i)).set("min", "" + i));
            writer.apply(ConfigChange.of("prod", 2L * i - 2).set("min", "-1"));
            writer.apply(ConfigChange.of("prod", 2L * i - 1).remove("min"));
            expected.addAll(List.of(new Pool(i, 10 + i), new Pool(-1, 10 + i), new Pool(i, 10 + i)));
        }

        eventually().untilAsserted(() -> assertThat(List.of(here, there)).containsOnly(expected));
    }

    @Test
    @DisplayName("G1: profiles with any name are independent, and a node ignores other profiles")
    void profilesAreIndependent() {
        Node node = new Node();
        LiveConfig<Pool> pool = node.watch();
        List<String> names = NAMES.stream().filter(name -> name.length() <= 200).toList();

        names.forEach(name -> node.force(name, "max", name));
        node.force(DEFAULT, "max", "7");

        eventually().until(() -> pool.status().applied() == 1);
        assertThat(pool.get()).isEqualTo(new Pool(0, 7));
        assertThat(pool.status().rejected()).isZero();
        assertThat(names)
                .allSatisfy(name -> assertThat(node.config.read(name).values()).containsOnly(entry("max", name)));
    }

    @Test
    @DisplayName("G2: an invalid change leaves the last valid object in place, and the status gives the reason")
    void invalidChangeKeepsTheLastObject() {
        Node writer = new Node();
        LiveConfig<Pool> pool = new Node().watch();
        List<Pool> seen = record(pool);

        writer.force(DEFAULT, "max", "20");
        writer.force(DEFAULT, "max", "many");
        writer.force(DEFAULT, "max", "-1");

        eventually().until(() -> pool.status().rejected() == 2);
        assertThat(pool.get()).isEqualTo(new Pool(0, 20));
        assertThat(pool.status().problems()).containsExactly("min exceeds max");

        writer.force(DEFAULT, "max", "30");

        eventually().untilAsserted(() -> assertThat(seen).extracting(Pool::max).containsExactly(10, 20, 30));
        assertThat(pool.status().problems()).isEmpty();
    }

    @Test
    @DisplayName("G2: a change is validated against a concurrent change of another profile")
    void validationCoversConcurrentChanges() {
        Node first = new Node();
        Node second = new Node();
        first.duringValidation.add(() -> second.apply(ConfigChange.of("prod", 0).set("max", "3")));

        assertThatThrownBy(() -> first.config.write(ConfigChange.of(DEFAULT, 0).set("min", "5")))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessage("min exceeds max");
        assertThat(first.config.read(DEFAULT).version()).isZero();
    }

    @Test
    @DisplayName("G2: an undecodable document does not reset the object to its defaults")
    @Needs(SERIALIZES)
    void undecodableDocumentKeepsTheObject() {
        Node node = new Node();
        node.force(DEFAULT, "max", "20");
        ConfigSnapshot known = node.config.snapshot(PROD);
        SyncService foreign = new RecipeNodes.Node(nodes) {
            @Override
            protected void closeRecipe() {}
        }.service();
        SyncMap<Object> entries = foreign.map(Topic.of("config:" + nodes.unique("orders"), Object.class));
        Object intact = entries.get("current/default").orElseThrow().value();
        entries.put("current/default", "damaged");

        LiveConfig<Pool> pool = node.config.watch(known, Pool::bind);

        eventually()
                .until(() -> pool.status().feed() == FeedState.CURRENT
                        && pool.status().rejected() > 0);
        assertThat(pool.get().max()).isEqualTo(20);
        entries.put("current/default", intact);
        eventually().until(() -> pool.status().problems().isEmpty());
    }

    @Test
    @DisplayName("G3: a node that starts after invalid changes uses the same object as the running nodes")
    void startingNodeUsesTheNewestValidSnapshot() {
        Node running = new Node();
        LiveConfig<Pool> early = running.watch();
        running.force(DEFAULT, "max", "20");
        running.force("prod", "min", "1");
        running.force(DEFAULT, "max", "many");
        running.force("prod", "min", "2");

        LiveConfig<Pool> late = new Node().watch();

        eventually().until(() -> early.status().rejected() == 2 && late.status().applied() == 1);
        assertThat(late.get()).isEqualTo(early.get()).isEqualTo(new Pool(1, 20));
        assertThat(late.status().problems()).isNotEmpty();
        assertThat(running.config.newest(PROD, it -> !it.values().containsValue("many")))
                .contains(early.status().active());
    }

    @Test
    @DisplayName("G3: a disconnected node keeps its object, and then catches up with the newest valid one")
    @Needs(CONNECTION)
    void disconnectedNodeCatchesUp() {
        Node writer = new Node();
        Node reader = new Node();
        LiveConfig<Pool> pool = reader.watch();
        reader.cut();
        eventually().until(() -> pool.status().feed() != FeedState.CURRENT);
        writer.force(DEFAULT, "max", "20");
        writer.force(DEFAULT, "max", "many");
        assertThat(pool.get().max()).isEqualTo(10);

        reader.heal();

        eventually().until(() -> pool.get().max() == 20 && pool.status().rejected() == 1);
    }

    @Test
    @DisplayName("G4: the second of two concurrent writers gets a conflict with the current values")
    void secondWriterGetsAConflict() {
        Node first = new Node();
        Node second = new Node();
        second.duringValidation.add(
                () -> first.apply(ConfigChange.of(DEFAULT, 0).set("max", "20")));

        ConfigResult result = second.config.write(ConfigChange.of(DEFAULT, 0).set("max", "30"));

        assertThat(result).isEqualTo(new ConfigResult.Conflict(first.config.read(DEFAULT)));
        assertThat(result.document().values()).containsOnly(entry("max", "20"));
    }

    @Test
    @DisplayName("G4: the result of a write depends on the stored documents, not on those that the writer saw last")
    void outdatedWriterUsesTheStoredDocuments() {
        Node writer = new Node();
        Node other = new Node();
        writer.apply(ConfigChange.of(DEFAULT, 0).set("min", "1"));

        other.force("prod", "max", "50");
        writer.apply(ConfigChange.of(DEFAULT, 1).set("min", "20"));

        other.force(DEFAULT, "min", "21");
        writer.apply(ConfigChange.of(DEFAULT, 3).set("min", "22"));

        other.force("prod", "max", "25");
        assertThatThrownBy(() -> writer.apply(ConfigChange.of(DEFAULT, 4).set("min", "30")))
                .hasMessage("min exceeds max");

        other.force(DEFAULT, "min", "23");
        assertThat(writer.config.write(ConfigChange.of(DEFAULT, 4).set("min", "24")))
                .isEqualTo(new ConfigResult.Conflict(other.config.read(DEFAULT)));
    }

    @Test
    @DisplayName("G4: a dry run returns the result of a write, and writes nothing")
    void dryRunWritesNothing() {
        Node node = new Node();
        node.force(DEFAULT, "max", "20");

        ConfigResult result = node.config.dryRun(ConfigChange.of(DEFAULT, 1).set("min", "5"));

        assertThat(result.document().values()).containsOnly(entry("max", "20"), entry("min", "5"));
        assertThat(node.config.dryRun(ConfigChange.of(DEFAULT, 0).set("min", "5")))
                .isEqualTo(new ConfigResult.Conflict(node.config.read(DEFAULT)));
        assertThatThrownBy(() -> node.config.dryRun(ConfigChange.of(DEFAULT, 1).set("min", "21")))
                .hasMessage("min exceeds max");
        assertThat(node.config.read(DEFAULT).version()).isEqualTo(1);
    }

    @Test
    @DisplayName("G5: a rollback of 300 imported keys is one new version")
    void rollbackIsANewVersion() {
        Node node = new Node();
        node.force(DEFAULT, "max", "20");
        ConfigChange bulk =
                ConfigChange.of(DEFAULT, 1).clear().author("pipeline").reason("import");
        IntStream.range(0, 300).forEach(i -> bulk.set("key" + i, "value" + i));
        node.apply(bulk);

        node.apply(ConfigChange.of(DEFAULT, 2).rollBackTo(1));

        List<ConfigDocument> history = new Node().config.history(DEFAULT, 10);
        assertThat(history).extracting(ConfigDocument::version).containsExactly(3L, 2L, 1L);
        assertThat(history.get(0).values()).containsOnly(entry("max", "20"));
        assertThat(history.get(1).values()).hasSize(300);
        assertThat(history.get(1))
                .extracting(ConfigDocument::author, ConfigDocument::reason)
                .containsExactly("pipeline", "import");
    }

    @Test
    @DisplayName("G5: the history has the last 100 versions, and a rollback beyond it is rejected")
    void historyIsBounded() {
        Node node = new Node();
        for (int version = 0; version < 101; version++) {
            node.apply(ConfigChange.of(DEFAULT, version).set("max", "" + version));
        }

        assertThat(node.config.history(DEFAULT, Integer.MAX_VALUE)).hasSize(100);
        assertThat(node.config.newest(PROD, snapshot -> snapshot.values().isEmpty()))
                .isEmpty();
        assertThatThrownBy(() -> node.config.write(ConfigChange.of(DEFAULT, 101).rollBackTo(1)))
                .isInstanceOf(RejectedException.class);
        node.apply(ConfigChange.of(DEFAULT, 101).rollBackTo(2));
    }

    @Test
    @DisplayName("G5: a document of the maximum size is stored, and a larger one is rejected")
    @Needs(DEFAULT_PAYLOAD_LIMIT)
    void sizeIsLimited() {
        Node node = new Node();
        assumeTrue(
                node.service().status().backend().maxPayloadBytes() >= Limits.DEFAULT_MAX_PAYLOAD_BYTES,
                "the fixture has a reduced payload limit");
        node.force(DEFAULT, "a", "x".repeat(ConfigLimits.MAX_DOCUMENT_BYTES - 1));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.force(DEFAULT, "b", ""))
                .withMessageContainingAll("262144", "262145");
        assertThat(node.config.read(DEFAULT).version()).isEqualTo(1);
    }

    @Test
    @DisplayName("G6: a slow or failing listener affects neither other listeners nor the next change")
    void listenersAreIsolated() {
        Node node = new Node();
        LiveConfig<Pool> pool = node.watch();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        List<Pool> slow = new CopyOnWriteArrayList<>();
        List<Pool> failing = new CopyOnWriteArrayList<>();
        pool.onChange(value -> {
            release.join();
            slow.add(value);
        });
        pool.onChange(value -> {
            failing.add(value);
            throw new IllegalStateException("expected");
        });
        List<Pool> healthy = record(pool);

        try {
            node.force(DEFAULT, "max", "20");
            node.force(DEFAULT, "max", "30");
            eventually().until(() -> healthy.size() == 3 && failing.size() == 3);
        } finally {
            release.complete(true);
        }

        eventually().until(() -> slow.equals(healthy));
    }

    @Test
    @DisplayName("G7: exceptions, statuses and documents do not print values")
    void valuesAreNotPrinted() {
        Node node = new Node();
        LiveConfig<Pool> pool = node.watch();
        ConfigChange change = ConfigChange.of(DEFAULT, 0).set("max", "hunter2");

        assertThatThrownBy(() -> node.config.write(change)).hasNoCause().hasMessageNotContaining("hunter2");
        ConfigResult result = node.config.write(change.force());

        eventually().until(() -> pool.status().rejected() == 1);
        assertThat(result + " " + pool.status())
                .contains("NumberFormatException")
                .doesNotContain("hunter2");
    }
}
