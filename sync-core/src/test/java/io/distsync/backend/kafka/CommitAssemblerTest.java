package io.distsync.backend.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommitAssemblerTest {

    private static final int BUDGET = 1_000_000;

    private final CommitAssembler assembler = new CommitAssembler(BUDGET);

    @Test
    void singleChangeCommitIsComplete() {
        assertThat(assembler.add(change(5, 7, 0, 1))).containsExactly(change(5, 7, 0, 1));
    }

    @Test
    void recordsMayBeReorderedDuplicatedAndInterleaved() {
        assertThat(assembler.add(change(7, 1, 2, 3))).isNull();
        assertThat(assembler.add(change(8, 2, 0, 2))).isNull();
        assertThat(assembler.add(change(7, 1, 2, 3))).isNull();
        assertThat(assembler.add(change(5, 1, 0, 3))).isNull();

        assertThat(assembler.add(change(6, 1, 1, 3)))
                .containsExactly(change(5, 1, 0, 3), change(6, 1, 1, 3), change(7, 1, 2, 3));
        assertThat(assembler.add(change(9, 2, 1, 2))).containsExactly(change(8, 2, 0, 2), change(9, 2, 1, 2));
    }

    @Test
    void sameRevisionsOfAnotherHistoryAreAnotherCommit() {
        assertThat(assembler.add(change(5, 1, 0, 2))).isNull();
        assertThat(assembler.add(change(6, 2, 1, 2))).isNull();
        assertThat(assembler.add(change(6, 1, 1, 2))).containsExactly(change(5, 1, 0, 2), change(6, 1, 1, 2));
    }

    @Test
    void completeCommitMayBeRedelivered() {
        for (int i = 0; i < 2; i++) {
            assertThat(assembler.add(change(5, 1, 0, 2))).isNull();
            assertThat(assembler.add(change(6, 1, 1, 2))).hasSize(2);
        }
    }

    @Test
    void contradictoryRecordsAreIgnored() {
        assertThat(assembler.add(change(5, 1, 0, 2))).isNull();
        assertThat(assembler.add(change(7, 1, 2, 3))).isNull();
        assertThat(assembler.add(change(6, 1, 1, 2))).hasSize(2);
    }

    @Test
    void oldestIncompleteCommitIsEvictedFirst() {
        for (int i = 0; i < 17; i++) {
            assertThat(assembler.add(change(10 * i + 1, i, 0, 2))).isNull();
        }

        assertThat(assembler.add(change(2, 0, 1, 2)))
                .as("the oldest commit was evicted")
                .isNull();
        assertThat(assembler.add(change(162, 16, 1, 2)))
                .as("the newest commit was kept")
                .isEqualTo(List.of(change(161, 16, 0, 2), change(162, 16, 1, 2)));
    }

    @Test
    void memoryForIncompleteCommitsIsBounded() {
        Payload large = Payload.ofBytes(new byte[BUDGET / 4]);

        assertThat(assembler.add(change(1, 1, 0, 2))).isNull();
        for (int i = 0; i < 5; i++) {
            assertThat(assembler.add(change(10 + i, 2, i, 9, large))).isNull();
        }

        assertThat(assembler.add(change(2, 1, 1, 2))).as("forgotten").isNull();
        for (int round = 0; round < 10; round++) {
            assertThat(assembler.add(change(20, 3 + round, 0, 2, large))).isNull();
            assertThat(assembler.add(change(21, 3 + round, 1, 2, large)))
                    .as("complete commits do not count against the budget")
                    .hasSize(2);
        }
    }

    @Test
    void commitsAreAssembledFromRecordsInAnyOrder() {
        RandomTrials.run(1_000, random -> {
            List<List<Change>> commits = new ArrayList<>();
            for (int size : random.list(1, 16, () -> random.between(1, 20))) {
                int hash = commits.size();
                commits.add(IntStream.range(0, size)
                        .mapToObj(i -> change(1 + hash * 7L + i, hash, i, size))
                        .toList());
            }
            List<Change> records =
                    new ArrayList<>(commits.stream().flatMap(List::stream).toList());
            Collections.shuffle(records, new Random(random.anyLong()));
            CommitAssembler fresh = new CommitAssembler(BUDGET);

            List<List<Change>> assembled = new ArrayList<>();
            for (Change record : records) {
                List<Change> commit = fresh.add(record);
                if (commit != null) {
                    assembled.add(commit);
                }
                if (record.count() > 1 && random.below(4) == 0 && commit == null) {
                    assertThat(fresh.add(record)).as("again").isNull();
                }
            }

            assertThat(assembled).containsExactlyInAnyOrderElementsOf(commits);
        });
    }

    /** Records of other producers may contradict each other about their positions. */
    @Test
    void assembledCommitsAreCompleteAndInOrder() {
        RandomTrials.run(1_000, random -> {
            CommitAssembler fresh = new CommitAssembler(BUDGET);
            for (Change change : random.list(0, 200, () -> changeAtAnyPosition(random))) {
                List<Change> commit = fresh.add(change);
                if (commit != null) {
                    Version first = commit.get(0).version();
                    for (int i = 0; i < commit.size(); i++) {
                        assertThat(commit.get(i).index()).isEqualTo(i);
                        assertThat(commit.get(i).count()).isEqualTo(commit.size());
                        assertThat(commit.get(i).version().revision()).isEqualTo(first.revision() + i);
                    }
                }
            }
        });
    }

    private static Change changeAtAnyPosition(RandomValues random) {
        int count = random.between(1, 4);
        int index = random.between(0, 3) % count;
        return change(random.between(1, 5) + index, random.between(0, 3), index, count);
    }

    private static Change change(long revision, long hash, int index, int count) {
        return change(revision, hash, index, count, null);
    }

    private static Change change(long revision, long hash, int index, int count, @Nullable Payload payload) {
        return new Change(
                new Version(1, revision, hash << 8 | index),
                0,
                "",
                Version.ABSENT,
                payload,
                Cause.WRITE,
                new RequestId(1, hash),
                index,
                count);
    }
}
