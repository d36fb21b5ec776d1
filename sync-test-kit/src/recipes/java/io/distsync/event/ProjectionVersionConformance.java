package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.RejectedException;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules for versions of projections. Version 1 adds each amount once, version 2 ten times, and version 3 a hundred times.
 * This class is long because all its cases share these versions.
 */
abstract class ProjectionVersionConformance extends ProjectionTestBase {

    private Duration stallTime = Duration.ofDays(1);

    private Running start(Node node, Kind kind, int version) {
        return start(node, kind, version, amount -> {});
    }

    private Running start(Node node, Kind kind, int version, LongConsumer during) {
        long factor = Math.round(Math.pow(10, version - 1));
        Model model = model(node, kind, event -> {
            during.accept(event.amount());
            return factor * event.amount();
        });
        ProjectionOptions options = ProjectionOptions.defaults()
                .withVersion(version)
                .withRetryTime(Duration.ZERO)
                .withStallTime(stallTime);
        return new Running(
                node.store.projection("sum", model.contents(), options).start(node.elections), model);
    }

    private void failUntilRepaired(long amount) {
        if (amount == POISON && !repaired) {
            throw new ArithmeticException("poison");
        }
    }

    private static void awaitSum(Running running, long expected) {
        eventually().untilAsserted(() -> assertThat(running.sum()).isEqualTo(expected));
    }

    private static void awaitOwner(Running running, Node owner) {
        running.when(status -> status.state() == State.RUNNING
                && status.rebuild() == null
                && owner.name().equals(status.owner()));
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName(
            "V12: the old owner keeps its generation current until the higher version has caught up and replaced it")
    void rollingUpgrade(Kind kind) {
        Node oldNode = new Node();
        Node newNode = new Node();
        Running old = start(oldNode, kind, 1);
        old.sumAt(oldNode.book("a", 1, 2));
        Pause building = new Pause();

        Running upgraded = start(newNode, kind, 2, amount -> building.pass());

        building.awaitReached();
        assertThat(upgraded.sumAt(newNode.book("a", 4))).isEqualTo(7);
        assertThat(old.when(status -> status.rebuild() != null).owner()).isEqualTo(oldNode.name());
        building.release();
        awaitOwner(old, newNode);
        assertThat(old.sum()).isEqualTo(70);
        assertThat(old.sumAt(oldNode.book("a", 8))).isEqualTo(150);
        if (kind == Kind.SQL) {
            eventually().until(() -> database.execute("SELECT COUNT(*) FROM booking") == 4);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V12: a reader never misses a processed event during the switch")
    void switchUnderLoad(Kind kind) {
        Node oldNode = new Node();
        Running old = start(oldNode, kind, 1);
        old.sumAt(oldNode.book("a", 1));
        start(new Node(), kind, 2);

        for (long count = 2, sum = 0; sum < 10 * (count - 1); count++) {
            sum = old.sumAt(oldNode.book("a", 1));
            assertThat(sum).isIn(count, 10 * count);
        }
    }

    @Test
    @DisplayName(
            "V12: without an old node, the old generation serves until the upgrade completes, which survives a restart")
    void allNodesReplaced() {
        Node node = new Node();
        Running old = start(node, Kind.MAP, 1);
        old.sumAt(node.book("a", 1, POISON));
        old.projection().close();
        Running first = start(node, Kind.MAP, 2, this::failUntilRepaired);
        ProjectionStatus failed = first.when(State.FAILED);
        assertThat(first.sum()).isEqualTo(POISON + 1);
        first.projection().close();

        Running second = start(node, Kind.MAP, 2);

        assertThat(second.sumAt(node.book("a", 2))).isEqualTo(10 * (POISON + 3));
        assertThat(second.projection().status().active().number())
                .isEqualTo(Objects.requireNonNull(failed.rebuild()).number());
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V13: after a rollback, the old version stops at the new generation until it is rebuilt")
    void rollback(Kind kind) {
        Node oldNode = new Node();
        Node newNode = new Node();
        Running old = start(oldNode, kind, 1);
        old.sumAt(oldNode.book("a", 1));
        Running upgraded = start(newNode, kind, 2);
        awaitOwner(old, newNode);

        upgraded.projection().close();
        Version end = oldNode.book("a", 2);

        assertThat(old.when(State.FAILED).problem()).contains("version 2", "version 1", "rebuild");
        assertThat(old.sum()).isEqualTo(10);
        old.projection().rebuild();
        assertThat(old.sumAt(end)).isEqualTo(3);
        awaitSum(start(newNode, kind, 2), 30);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V16: when only old nodes remain, their reads become current without a command")
    void withdrawnVersion(Kind kind) {
        stallTime = Duration.ofMillis(50);
        Node oldNode = new Node();
        Node newNode = new Node();
        Running old = start(oldNode, kind, 1);
        old.sumAt(oldNode.book("a", 1));
        Running canary = start(newNode, kind, 2);
        awaitOwner(old, newNode);

        canary.projection().close();

        assertThat(old.sumAt(oldNode.book("a", 2))).isEqualTo(3);
        awaitOwner(old, oldNode);
        awaitSum(start(newNode, kind, 2), 30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("V16: a higher version switches when it is ready, or when it awaits events that no other node applies")
    void switchAfterReadiness(boolean becomesReady) {
        Node oldNode = new Node();
        Node newNode = new Node();
        Running old = start(oldNode, Kind.MAP, 1);
        old.sumAt(oldNode.book("a", 1));
        CompletableFuture<Void> ready = new CompletableFuture<>();
        newNode.store.processing().switchVersionsAfter(ready);
        Running starting = start(newNode, Kind.MAP, 2);
        for (long sum = 2; sum <= 4; sum++) {
            Version end = oldNode.book("a", 1);
            assertThat(starting.sumAt(end)).isEqualTo(sum);
            starting.when(status ->
                    status.rebuild() != null && status.rebuild().checkpoint().equals(end));
        }

        if (becomesReady) {
            ready.complete(null);
            awaitSum(old, 40);
        } else {
            old.projection().close();
            assertThat(starting.sumAt(newNode.book("a", 1))).isEqualTo(50);
        }
    }

    @Test
    @DisplayName(
            "V13: an old owner never completes an abandoned upgrade, which prevents trimming until it is cancelled")
    void abandonedUpgrade() {
        Node node = new Node();
        Running old = start(node, Kind.MAP, 1);
        old.sumAt(node.book("a", POISON));
        Running upgraded = start(new Node(), Kind.MAP, 2, this::failUntilRepaired);
        old.when(State.FAILED);
        upgraded.projection().close();

        old.projection().resume();
        Version end = node.book("a", 1);

        assertThat(old.sumAt(end)).isEqualTo(POISON + 1);
        assertThat(old.projection().status().active().number()).isEqualTo(1);
        assertThatThrownBy(() -> node.store.trim(end)).isInstanceOf(RejectedException.class);
        old.projection().cancelRebuild();
        awaitOwner(old, node);
        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(end) == 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V12: the highest of three versions replaces the upgrade of the second")
    void twoSteps(Kind kind) {
        Node node = new Node();
        Node newest = new Node();
        Running old = start(node, kind, 1);
        old.sumAt(node.book("a", 1, POISON));
        Running middle = start(new Node(), kind, 2, this::failUntilRepaired);
        middle.when(State.FAILED);

        start(newest, kind, 3);

        awaitOwner(middle, newest);
        assertThat(middle.sumAt(node.book("a", 2))).isEqualTo(100 * (POISON + 3));
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V13: a rebuild command on an old node restarts the upgrade, which therefore omits an erased event")
    void rebuildDuringUpgrade(Kind kind) {
        Node node = new Node();
        Running old = start(node, kind, 1);
        old.sumAt(node.book("a", 1, POISON));
        Running upgraded = start(new Node(), kind, 2, this::failUntilRepaired);
        long started =
                Objects.requireNonNull(upgraded.when(State.FAILED).rebuild()).number();
        node.store.erase("a", 1);

        old.projection().rebuild();

        awaitSum(old, POISON);
        upgraded.when(status -> status.rebuild() != null && status.rebuild().number() > started);
        repaired = true;
        old.projection().resume();
        awaitSum(old, 10 * POISON);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName(
            "V13: after the switch, the new version runs a requested rebuild, and an old owner does not complete it")
    void rebuildAfterUpgrade(Kind kind) {
        Node node = new Node();
        Node newNode = new Node();
        Running old = start(node, kind, 1);
        old.sumAt(node.book("a", POISON));
        AtomicBoolean failing = new AtomicBoolean();
        Running upgraded = start(newNode, kind, 2, amount -> failUntilRepaired(failing.get() ? amount : 0));
        awaitOwner(old, newNode);
        failing.set(true);

        old.projection().rebuild();
        old.when(State.FAILED);
        upgraded.projection().close();

        old.when(status -> node.name().equals(status.owner())
                && status.rebuild() != null
                && status.rebuild().failed() == null
                && String.valueOf(status.problem()).contains("version 2"));
        assertThat(old.sum()).isEqualTo(10 * POISON);
        Running restarted = start(newNode, kind, 2);
        awaitOwner(restarted, newNode);
        assertThat(restarted.sum()).isEqualTo(10 * POISON);
    }

    @Test
    @DisplayName("V12: an upgrade after a trim fails until an operator accepts the loss")
    void upgradeAfterTrim() {
        Node node = new Node();
        Running old = start(node, Kind.MAP, 1);
        Version first = node.book("a", 1);
        old.sumAt(node.book("a", 2));
        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(first) == 1);

        Running upgraded = start(new Node(), Kind.MAP, 2);

        assertThat(upgraded.when(State.FAILED).problem()).contains("trimmed", "rebuildAcceptingLoss");
        assertThat(upgraded.sumAt(node.book("a", 4))).isEqualTo(7);
        upgraded.projection().rebuildAcceptingLoss();
        awaitSum(upgraded, 60);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V13: a new read model belongs to the version that creates it, even before its first event")
    void firstGeneration(Kind kind) {
        Node node = new Node();
        Running created = start(node, kind, 2);
        assertThat(created.when(State.RUNNING).active().number()).isEqualTo(1);
        created.projection().close();
        Version end = node.book("a", 1);

        start(new Node(), kind, 1).when(State.FAILED);

        assertThat(start(node, kind, 2).sumAt(end)).isEqualTo(10);
    }

    @Test
    @DisplayName("V12: the status shows that a higher version cannot reach its database")
    void missingTable() {
        Node node = new Node();
        model(node, Kind.SQL, Accounts.Event::amount);
        database.execute("DROP TABLE sync_read_model");
        Running running = start(node, Kind.SQL, 2);

        running.when(State.RETRYING);
        database.execute(SqlReadModel.SCHEMA);

        assertThat(running.sumAt(node.book("a", 1))).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("V13: a higher version with another read model is refused, even if the owner has not named its own")
    void renamedModelOfUpgrade(boolean named) {
        Node node = new Node();
        Running old = start(node, Kind.MAP, 1);
        old.sumAt(node.book("a", 1));
        if (!named) { // Release 7b9415ca stores only these two components.
            ProjectionRegistry.records(node.service(), node.store.name())
                    .update(
                            "sum",
                            stored -> ProjectionRecord.INITIAL
                                    .with(stored.commands())
                                    .with(stored.report()));
        }

        Running renamed = startWithOtherModel(new Node(), 2);

        assertThat(renamed.when(State.FAILED).problem()).contains("rename both");
        Version end = node.book("a", 2);
        assertThat(old.sumAt(end)).isEqualTo(3);
        awaitOwner(old, node);
        renamed.when(status -> status.state() == State.FAILED);
        assertThat(renamed.projection().whenProcessed(end)).isNotDone();
        renamed.projection().close();
        awaitSum(start(new Node(), Kind.MAP, 2), 30);
    }

    @Test
    @DisplayName("V13: a node reports no progress while the owner writes another read model")
    void renamedModelOfSameVersion() {
        Node node = new Node();
        Running old = start(node, Kind.MAP, 1);
        Version end = node.book("a", 1);
        old.sumAt(end);

        Running renamed = startWithOtherModel(new Node(), 1);

        assertThat(renamed.when(State.FAILED).problem()).contains("rename both");
        CompletableFuture<Long> sum = renamed.projection().whenProcessed(end).thenApply(done -> renamed.sum());
        old.projection().close();
        assertThat(sum).succeedsWithin(BOUND).isEqualTo(1L);
        renamed.when(State.RUNNING);
    }

    private Running startWithOtherModel(Node node, int version) {
        MapReadModel<Accounts.Event, Long> other =
                Accounts.sum(node.service(), nodes.unique("other"), Accounts.Event::amount);
        ProjectionOptions options = ProjectionOptions.defaults().withVersion(version);
        return new Running(
                node.store.projection("sum", other, options).start(node.elections),
                new Model(other, () -> other.get(Accounts.SUM).orElse(0L)));
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V13: the status names the cause if another projection has taken over the read model")
    void renamedProjection(Kind kind) {
        Node node = new Node();
        Running old = start(node, kind, 1);
        old.sumAt(node.book("a", 1));
        Model same = model(node, kind, Accounts.Event::amount);
        Projection renamed = node.store
                .projection(
                        "renamed", same.contents(), ProjectionOptions.defaults().withVersion(2))
                .start(node.elections);
        eventually().until(() -> same.contents().activeGeneration() > 1);

        node.book("a", 2);

        old.when(status -> String.valueOf(status.problem()).contains("another projection"));
        renamed.close();
        old.projection().close();

        // The tokens of two elections have no defined order, so the new term is either fenced or meets the other
        // version.
        Node next = new Node();
        start(next, kind, 1)
                .when(status -> next.name().equals(status.owner())
                        && (status.state() == State.FAILED || status.state() == State.RETRYING)
                        && String.valueOf(status.problem()).contains("another projection"));
    }

    @Test
    @DisplayName("V12: each node builds a read model in memory with its own version")
    void inMemory() {
        Node node = new Node();
        Running old = start(node, Kind.MEMORY, 1);
        Running upgraded = start(new Node(), Kind.MEMORY, 2);
        Version end = node.book("a", 1);

        assertThat(upgraded.sumAt(end)).isEqualTo(10);
        assertThat(old.sumAt(end)).isEqualTo(1);
    }
}
