package io.distsync.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.error.OutcomeUnknownException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conformance suite of the audit trail. */
@Tag("audit")
public abstract class AuditConformance extends RecipeConformance {

    private final class Node extends RecipeNodes.Node {

        final SyncAdmin admin = SyncAdmin.create(service(), List.of(), name());

        Node() {
            super(nodes);
        }

        /** Returns the records of this test, newest first. */
        List<Map<String, Object>> records() {
            ResourceQuery query =
                    ResourceQuery.defaults().withFilter(nodes.unique("")).withValues();
            return admin.list("audit", query).resources().stream()
                    .map(Resource::details)
                    .toList();
        }

        @Override
        protected void closeRecipe() {}
    }

    private Action release() {
        return new Action("locks", nodes.unique("report"), "release", "first", "token 7", Map.of("value", "secret"));
    }

    @Test
    @DisplayName("O2: every node sees an action before it starts, and its outcome afterwards")
    void actionIsRecordedBeforeAndAfter() {
        Node acting = new Node();
        Node watching = new Node();

        acting.admin.audit(
                release(),
                "ada",
                "the report hangs",
                () -> assertThat(watching.records())
                        .extracting(record -> record.get("outcome"))
                        .containsExactly("started"));

        assertThat(watching.records()).singleElement().satisfies(record -> {
            assertThat(record)
                    .containsEntry("actor", "ada")
                    .containsEntry("node", acting.name())
                    .containsEntry("action", "release")
                    .containsEntry("target", "first")
                    .containsEntry("expected", "token 7")
                    .containsEntry("reason", "the report hangs")
                    .containsEntry("outcome", "applied");
            assertThat(record.toString()).doesNotContain("secret");
        });
    }

    @Test
    @DisplayName("O2: a failed action is recorded as not applied or as unknown")
    void failuresKeepTheirOutcome() {
        Node node = new Node();
        for (RuntimeException failure : List.of(
                new StaleActionException(release(), "the lock has another holder"),
                new OutcomeUnknownException("no reply"),
                new IllegalStateException("secret"))) {
            assertThatThrownBy(() -> node.admin.audit(release(), "ada", "", () -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }

        assertThat(node.records())
                .extracting(record -> record.get("outcome"))
                .containsExactly("unknown", "unknown", "not-applied");
        assertThat(node.records().toString()).contains("another holder").doesNotContain("secret");
    }

    @Test
    @DisplayName("O2: concurrent actions of several nodes each get a record")
    void concurrentActionsAreAllRecorded() {
        List<Node> operators = List.of(new Node(), new Node(), new Node());

        CompletableFuture.allOf(operators.stream()
                        .map(node -> CompletableFuture.runAsync(
                                () -> IntStream.range(0, 4)
                                        .forEach(i -> node.admin.audit(release(), node.name() + "/" + i, "", () -> {})),
                                task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();

        assertThat(operators.get(0).records())
                .extracting(record -> record.get("actor"))
                .hasSize(12)
                .doesNotHaveDuplicates();
    }
}
