package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests which pieces of a {@code putAll} travel together. */
class BulkPiecesTest extends ScriptedStoreTestBase {

    private static final int PIECE = 256;
    private static final Fault REFUSED = Fault.refused(new RejectedException("scripted"));

    private SyncService node;
    private SyncMap<String> map;

    @BeforeEach
    void openMap() {
        node = nodes.open();
        map = node.map(Topic.of("table", String.class));
    }

    @Test
    @DisplayName("S46: the pieces in the middle overlap, and the last one follows them all")
    void middlePiecesOverlap() {
        Held second = new Held();
        connection().next(Fault.pass(), second);

        CompletableFuture<Void> call = CompletableFuture.runAsync(() -> map.putAll(rows(5 * PIECE, 1)));

        eventually().until(() -> map.asMap().size() == 3 * PIECE);
        assertThat(requests()).hasSize(4);
        second.release();
        call.join();
        assertThat(map.asMap()).hasSize(5 * PIECE);
    }

    @Test
    @DisplayName("S46: overlapping pieces share the size limit of one piece")
    void largePiecesDoNotOverlap() {
        Held second = new Held();
        Thread caller = new Thread(() -> map.putAll(rows(5 * PIECE, 900)));
        connection().next(Fault.pass(), Fault.pass(), second);

        caller.start();

        second.awaitArrival();
        eventually().until(() -> caller.getState() == Thread.State.TIMED_WAITING);
        assertThat(requests()).hasSize(3);
        second.release();
        eventually().until(() -> !caller.isAlive());
    }

    @Test
    @DisplayName("S46: a call whose first piece is refused has written nothing")
    void firstPieceTravelsAlone() {
        connection().next(REFUSED);

        assertThatThrownBy(() -> map.putAll(rows(5 * PIECE, 1))).isInstanceOf(RejectedException.class);

        assertThat(map.asMap()).isEmpty();
    }

    @Test
    @DisplayName("S46: after a refused piece, the call neither waits for later ones nor sends the last")
    void failureEndsTheLaterPieces() {
        Held third = new Held();
        connection().next(Fault.pass(), REFUSED, third);

        assertThatThrownBy(() -> map.putAll(rows(5 * PIECE, 1)))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("after 256 changes");

        third.release();
        assertThat(map.asMap()).hasSize(3 * PIECE);
    }

    private static Map<String, String> rows(int count, int valueLength) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(row -> "key" + row, row -> "x".repeat(valueLength)));
    }
}
