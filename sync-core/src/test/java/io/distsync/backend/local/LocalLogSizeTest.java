package io.distsync.backend.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.LogSizeWarnings;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the warning about a log that outgrows a heap of 256 MB. */
@SlowTest
class LocalLogSizeTest {

    record Board(int moves, List<String> rows) {}

    private static final Topic<Board> BOARD = Topic.of("board", Board.class).withRetention(Retention.changes(1_000));

    private final LogSizeWarnings warnings = new LogSizeWarnings();
    private final LocalSyncBackend backend =
            LocalSyncBackend.builder().heapBytes(256_000_000).build();
    private final SyncService service = SyncService.using(backend);

    @AfterEach
    void close() {
        service.close();
        backend.close();
        warnings.close();
    }

    @Test
    void largeStateIsReportedOnceAndEarly() {
        repeat(300, i -> service.send(BOARD, board(i, 100_000)));
        assertThat(warnings.lines()).singleElement().asString().contains("'board'", "100 MB", "sync.retention");

        repeat(300, i -> service.send(BOARD, board(i, 100_000)));
        assertThat(warnings.lines()).hasSize(1);
    }

    @Test
    void hugeMutableStateIsReportedAfterAFewChanges() {
        repeat(
                8,
                i -> service.send(
                        BOARD, new Board(i, new ArrayList<>(board(i, 3_000_000).rows()))));

        assertThat(warnings.lines()).hasSize(1);
    }

    @Test
    void entriesThatComeAndGoAreReported() {
        SyncMap<Board> map = service.map(BOARD);

        repeat(50, i -> {
            map.commit(commit -> repeat(10, key -> commit.put(i + "-" + key, board(i, 200_000))));
            map.commit(commit -> repeat(10, key -> commit.delete(i + "-" + key)));
        });

        assertThat(warnings.lines()).hasSize(1);
    }

    @Test
    void sharedPartsDoNotCount() {
        List<String> rows = new ArrayList<>();
        repeat(200, i -> rows.add("x".repeat(2_000)));

        repeat(600, i -> {
            rows.set(i % 200, "y".repeat(2_000));
            service.send(BOARD, new Board(i, List.copyOf(rows)));
        });

        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void recurringValuesDoNotCount() {
        List<Board> boards = List.of(board(0, 500_000), board(1, 500_000), board(2, 500_000));

        repeat(600, i -> service.send(BOARD, new Board(i, boards.get(i % 3).rows())));

        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void largeValueAmongSmallOnesIsNotReported() {
        repeat(2_000, i -> service.send(BOARD, board(i, i % 1_000 == 0 ? 20_000_000 : 10)));

        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void entriesThatAreWrittenOnceDoNotCount() {
        repeat(300, i -> service.map(BOARD).put("key" + i, board(i, 100_000)));

        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void defaultRetentionIsReportedOnlyIfItIsStillTooLarge() {
        repeat(600, i -> service.send(Topic.of("large", Board.class), board(i, 100_000)));
        assertThat(warnings.lines()).isEmpty();

        repeat(300, i -> service.send(Topic.of("huge", Board.class), board(i, 500_000)));
        assertThat(warnings.lines()).singleElement().asString().contains("'huge'");
    }

    private static Board board(int moves, int bytes) {
        return new Board(moves, List.of("x".repeat(bytes)));
    }

    private static void repeat(int times, IntConsumer step) {
        IntStream.range(0, times).forEach(step);
    }
}
