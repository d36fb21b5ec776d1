package io.distsync.event;

import static io.distsync.admin.KindUnderTest.verbs;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.admin.Action;
import io.distsync.admin.KindUnderTest;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for the kind {@code projections}. */
abstract class ProjectionInventoryConformance extends ProjectionTestBase {

    private static KindUnderTest inventory(Node node) {
        return KindUnderTest.of(
                node.service(), EventStore.inventory(node.service(), node.elections, List.of(node.store)));
    }

    private String id(String key) {
        return key + "@" + nodes.unique("accounts");
    }

    private static Resource when(KindUnderTest kind, String id, String detail, Object value) {
        return eventually()
                .until(
                        () -> kind.kind().find(id, ResourceQuery.defaults()),
                        found -> found.isPresent()
                                && value.equals(found.get().details().get(detail)))
                .orElseThrow();
    }

    @Test
    @DisplayName("O40: a node without the projection shows its owner, and its lag in events")
    @Needs(ADMIN)
    void lagAndOwner() {
        KindUnderTest projections = inventory(new Node());
        Node node = new Node();
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        node.book("a", 1, 2, POISON, 4);
        node.book("b", 5);
        Accounts.fill(node.store, "c", 200);

        Resource failed = when(projections, id("sum"), "state", "FAILED");

        assertThat(failed.details())
                .containsEntry("lagEvents", 203L)
                .containsEntry("owner", node.name())
                .containsEntry("type", "projection");
        assertThat(failed.problems()).singleElement().asString().contains("event 3 of stream 'a'");
        assertThat(projections.all(ResourceQuery.defaults().withFilter("sum"))).contains(failed);

        projections.assertStale(projections.perform(id("sum"), "skip"));
        assertThat(when(projections, id("sum"), "lagEvents", 0L).problems()).isEmpty();
        running.projection().close();
        assertThat(when(projections, id("sum"), "state", "WAITING").problems())
                .singleElement()
                .asString()
                .contains("No node runs it");
    }

    @Test
    @DisplayName("O41: a repeated command is stale, but the progress of a projection makes no command stale")
    @Needs(ADMIN)
    void commands() {
        KindUnderTest projections = inventory(new Node());
        Node node = new Node();
        Running running = start(node, Kind.MAP, FailurePolicy.PARK);
        when(projections, id("sum"), "state", "RUNNING");
        Action stop = projections.offered(id("sum"), "stop");
        node.book("a", 1, POISON);
        when(projections, id("sum"), "parked", 1);

        projections.kind().perform(stop);
        running.when(ProjectionStatus.State.STOPPED);
        projections.perform(id("sum"), "rebuild");
        projections.perform(id("sum"), "cancel-rebuild");
        projections.perform(id("sum"), "resume");
        projections.assertStale(stop);
        repaired = true;
        projections.perform(id("sum"), "retry-parked");
        eventually().until(() -> running.sum() == POISON + 1);

        projections.assertStale(projections.perform(id("sum"), "rebuild"));
        when(projections, id("sum"), "generation", 3L);
        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(node.store.position()) > 0);
        assertThat(verbs(projections.get(id("sum")))).containsExactly("stop", "rebuild-accepting-loss");
    }

    @Test
    @DisplayName(
            "O40: an event handler is never rebuilt, and only its own node knows the lag of a read model in memory")
    @Needs(ADMIN)
    void handlerAndMemory() {
        KindUnderTest remote = inventory(new Node());
        Node node = new Node();
        node.store
                .blockingHandler("mail", EventHandlerOptions.fromBeginning(), (event, token) -> {})
                .start(node.elections);
        start(node, Kind.MEMORY, FailurePolicy.STOP);
        node.book("a", 1, POISON);

        when(remote, id("mail (event handler)"), "owner", node.name());
        Resource handler = when(remote, id("mail (event handler)"), "lagEvents", 0L);
        assertThat(handler.name()).isEqualTo("mail");
        assertThat(verbs(handler)).containsExactly("stop");

        KindUnderTest local = inventory(node);
        assertThat(when(local, id("sum"), "state", "FAILED").details()).containsEntry("lagEvents", 1L);
        assertThat(remote.get(id("sum")).details())
                .containsEntry("state", "UNKNOWN")
                .doesNotContainKey("lagEvents");
        local.perform(id("sum"), "skip");
        when(local, id("sum"), "lagEvents", 0L);
    }

    @Test
    @DisplayName("O45: any node shows the cause of a failure if it shows values, until the stream has an erasure")
    @Needs(ADMIN)
    void cause() {
        KindUnderTest remote = inventory(new Node());
        Node node = new Node();
        start(node, Kind.MAP, FailurePolicy.STOP, event -> {
            throw new IllegalStateException("long ".repeat(500), new ArithmeticException("secret"));
        });
        node.book("a", 1);
        node.book("b", 1);

        assertThat(when(remote, id("sum"), "state", "FAILED").toString())
                .contains("IllegalStateException")
                .doesNotContain("secret");
        node.store.erase("b", 1);
        assertThat(remote.withValues(id("sum")).problems())
                .last()
                .asString()
                .endsWith("caused by java.lang.ArithmeticException: secret");

        node.store.erase("a", 1);
        assertThat(remote.withValues(id("sum")).toString()).doesNotContain("secret");
    }

    @Test
    @DisplayName("O45: the cause is not kept if the event was erased during the last attempt")
    @Needs(ADMIN)
    void causeOfAnErasedEvent() {
        Node node = new Node();
        KindUnderTest projections = inventory(node);
        AtomicInteger attempts = new AtomicInteger();
        EventHandlerOptions options =
                EventHandlerOptions.fromBeginning().withRetryTime(Duration.ZERO).withFailurePolicy(FailurePolicy.STOP);
        node.store
                .blockingHandler("mail", options, (event, token) -> {
                    if (attempts.incrementAndGet() == 3) {
                        node.store.erase("a", 1);
                    }
                    throw new IllegalStateException("secret");
                })
                .start(node.elections);
        node.book("a", 1);

        when(projections, id("mail (event handler)"), "state", "FAILED");
        assertThat(projections.withValues(id("mail (event handler)")).toString())
                .doesNotContain("secret");
    }
}
