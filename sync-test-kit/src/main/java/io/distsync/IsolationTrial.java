package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/**
 * Performs random calls on one entry of a {@link GeneratedType}, and spoils every object that it passes or receives. After each
 * call, the result, the writer's view and another node must agree with the model.
 */
final class IsolationTrial {

    private enum Step {
        UPDATE,
        UPDATE_AFTER_CONFLICT,
        FAILED_UPDATE,
        UNCHANGED,
        BATCH,
        FENCED_UPDATE,
        FETCH_AND_PUT,
        COMPARE_AND_SET,
        COMMIT,
        REMOVE
    }

    private static final String INITIAL = "initial";

    private final Nodes nodes;
    private final SyncService writer;
    private final GeneratedType type;
    private final Random random;
    private final Topic<Object> topic;
    private final SyncMap<Object> map;
    private final SyncMap<Object> other;
    private final String key;
    private String model = INITIAL;

    IsolationTrial(Nodes nodes, SyncService writer, SyncService reader, GeneratedType type, Random random) {
        Object constant = type.create(INITIAL);
        this.nodes = nodes;
        this.writer = writer;
        this.type = type;
        this.random = random;
        this.topic = Topic.ofGeneric(nodes.newName(), type.declared()).withInitial(() -> constant);
        this.map = writer.map(topic);
        this.other = reader.map(topic);
        this.key = random.nextBoolean() ? "" : "entry";
    }

    /** Performs each kind of step once, in a random order. */
    void run() {
        List<Step> steps = new ArrayList<>(List.of(Step.values()));
        Collections.shuffle(steps, random);
        try (map;
                other) {
            DistributedSync<Object> view = map.sync(key);
            MapReplica<Object> replica = other.replica();
            view.onChange(state -> type.spoil(state.value()));
            replica.onChange(changes ->
                    changes.forEach(change -> type.spoil(change.versioned().value())));
            for (Step step : steps) {
                perform(step);
                spoilOrFail(view.get());
                assertThat(type.textOf(view.get()))
                        .as("the view after %s", step)
                        .isEqualTo(model);
                other.get(key).ifPresent(stored -> type.spoil(stored.value()));
                assertThat(textOf(other.get(key)))
                        .as("the store after %s", step)
                        .isEqualTo(model);
            }
            eventually()
                    .untilAsserted(() -> assertThat(textOf(replica.get(key))).isEqualTo(model));
            replica.entries().values().forEach(entry -> spoilOrFail(entry.value()));
            assertThat(textOf(replica.get(key))).as("the replica").isEqualTo(model);
            accept("!", map.update(key, appending("!")));
            accept("?", other.update(key, appending("?")));
        }
    }

    private void perform(Step step) {
        switch (step) {
            case UPDATE -> accept("u", map.update(key, appending("u")));
            case UPDATE_AFTER_CONFLICT -> accept("rc", map.update(key, conflictingOnce(appending("c"))));
            case FAILED_UPDATE ->
                assertThatThrownBy(() -> map.update(key, this::fail)).hasMessage("refused");
            case UNCHANGED -> {
                if (map.get(key).isEmpty()) { // A new object would create the entry.
                    perform(Step.UPDATE);
                }
                long revision = nodes.head(topic).revision();
                accept("", map.update(key, appending("")));
                assertThat(nodes.head(topic).revision())
                        .as("the revision after a no-op")
                        .isEqualTo(revision);
            }
            case BATCH -> batch();
            case FENCED_UPDATE -> {
                if (key.isEmpty()) {
                    accept(
                            "rf",
                            writer.fencedUpdate(topic, "lock", new Version(1, 1, 0), conflictingOnce(appending("f"))));
                }
            }
            case FETCH_AND_PUT ->
                accept(
                        "p",
                        map.put(
                                key,
                                appending("p")
                                        .apply(map.get(key)
                                                .map(Versioned::value)
                                                .orElse(type.create(INITIAL)))));
            case COMPARE_AND_SET -> {
                accept(
                        "",
                        map.compareAndSet(key, new Version(1, 1, 1), type.create("stale"))
                                .current());
                Version seen = map.get(key).map(Versioned::version).orElse(Version.ABSENT);
                accept(
                        "s",
                        map.compareAndSet(key, seen, type.create(model + "s")).current());
            }
            case COMMIT -> {
                Object value = type.create(model + "m");
                CommitOutcome<Object> outcome = map.commit(commit -> {
                    commit.put(key, value);
                    type.spoil(value);
                });
                accept(
                        "m",
                        ((CommitOutcome.Committed<Object>) outcome)
                                .written()
                                .get(0)
                                .versioned());
            }
            case REMOVE -> {
                map.remove(key);
                model = INITIAL;
            }
        }
    }

    private void batch() {
        Gate gate = nodes.occupy(writer, topic, key);
        var first = map.updateAsync(key, appending("1"));
        var failed = map.updateAsync(key, this::fail);
        var second = map.updateAsync(key, appending("2"));
        Object value = type.create(model + "123");
        var third = map.putAsync(key, value);
        type.spoil(value);
        var fourth = map.updateAsync(key, appending("4"));
        gate.open();

        accept("1", join(first));
        assertThat(Nodes.failureOf(() -> failed)).hasMessage("refused");
        accept("2", join(second));
        accept("3", join(third));
        accept("4", join(fourth));
    }

    private UnaryOperator<Object> appending(String suffix) {
        int style = random.nextBoolean() ? 0 : random.nextInt(16);
        return value -> type.append(value, suffix, style);
    }

    private UnaryOperator<Object> conflictingOnce(UnaryOperator<Object> function) {
        AtomicBoolean first = new AtomicBoolean(true);
        UnaryOperator<Object> rival = appending("r");
        return value -> {
            Object result = function.apply(value);
            if (first.getAndSet(false)) {
                other.update(key, rival);
            }
            return result;
        };
    }

    private Object fail(Object value) {
        type.spoil(value);
        throw new IllegalStateException("refused");
    }

    private void accept(String suffix, Versioned<Object> result) {
        model += suffix;
        assertThat(type.textOf(result.value())).as("the result").isEqualTo(model);
        type.spoil(result.value());
    }

    /** A view either refuses the change, or has returned a copy. */
    private void spoilOrFail(Object fromView) {
        assertThat(catchThrowable(() -> type.spoil(fromView)))
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isNull(),
                        failure -> assertThat(failure).isInstanceOf(UnsupportedOperationException.class));
    }

    private String textOf(Optional<Versioned<Object>> entry) {
        return entry.map(stored -> type.textOf(stored.value())).orElse(INITIAL);
    }
}
