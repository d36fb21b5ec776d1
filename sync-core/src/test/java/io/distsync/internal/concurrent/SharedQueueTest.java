package io.distsync.internal.concurrent;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests which items a queue retains and which items its readers receive. */
class SharedQueueTest {

    private static final int CAPACITY = 8;
    private static final int ITEM_BYTES = 100;

    private final MemoryBudget budget = new MemoryBudget();
    private final SharedQueue<Object> queue = SharedQueue.ofCapacity(CAPACITY);

    @Test
    void readerThatNeverCatchesUpStillReleasesItems() {
        var quick = queue.cursor();
        var slow = queue.cursor();
        List<WeakReference<Object>> first = publish(queue, 2);
        read(slow, 1);
        List<WeakReference<Object>> second = publish(queue, 2);
        read(quick, 4);
        read(slow, 1);

        first.forEach(SharedQueueTest::awaitReleased);
        assertThat(second).allMatch(item -> item.get() != null);

        read(slow, 2);
        second.forEach(SharedQueueTest::awaitReleased);
    }

    @Test
    void readerThatLeavesKeepsNothing() {
        var staying = queue.cursor();
        var leaving = queue.cursor();
        List<WeakReference<Object>> items = publish(queue, 3);
        read(staying, 3);
        read(leaving, 1);

        leaving.close();

        items.forEach(SharedQueueTest::awaitReleased);
        assertThat(leaving.hasNext()).isFalse();
    }

    @Test
    void readerThatWasOverrunSkipsAndKeepsNothing() {
        var quick = queue.cursor();
        var slow = queue.cursor();
        List<WeakReference<Object>> items = new ArrayList<>();
        for (int i = 0; i < 2 * CAPACITY; i++) {
            items.addAll(publish(queue, 1));
            read(quick, 1);
        }
        items.subList(0, CAPACITY).forEach(SharedQueueTest::awaitReleased);
        assertThat(slow.next()).as("dropped").isNull();

        slow.skip();

        items.forEach(SharedQueueTest::awaitReleased);
        assertThat(slow.hasNext()).isFalse();
        List<WeakReference<Object>> next = publish(queue, 1);
        read(slow, 1);
        read(quick, 1);
        awaitReleased(next.get(0));
    }

    @Test
    void newReaderReceivesOnlyLaterItems() {
        var first = queue.cursor();
        publish(queue, 2);
        var second = queue.cursor();
        publish(queue, 1);

        assertThat(first.lag()).isEqualTo(3);
        assertThat(second.lag()).isEqualTo(1);
        read(first, 3);
        read(second, 1);
    }

    @Test
    void queueGrowsUpToTheBudgetAndRefundsWhatWasRead() {
        SharedQueue<Object> growing = SharedQueue.within(budget);
        var reader = growing.cursor();

        publish(growing, 10_000);
        assertThat(budget.used()).isEqualTo(10_000 * ITEM_BYTES);

        read(reader, 5_120);
        assertThat(budget.used()).isEqualTo(4_880 * ITEM_BYTES);
        reader.close();
        assertThat(budget.used()).isZero();
    }

    @Test
    void largestBacklogMakesRoomForTheOthers() {
        budget.setLimit(1_000 * ITEM_BYTES);
        SharedQueue<Object> blocked = SharedQueue.within(budget);
        SharedQueue<Object> other = SharedQueue.within(budget);
        var ofBlocked = blocked.cursor();
        var ofOther = other.cursor();
        publish(blocked, 1_000);

        publish(other, 400);

        assertThat(budget.used()).isLessThanOrEqualTo(budget.limit());
        assertThat(ofBlocked.next()).as("dropped").isNull();
        read(ofOther, 400);
    }

    @Test
    void readerOnAnotherThreadReceivesEachItemWhileTheRingIsResized() {
        SharedQueue<Integer> numbers = SharedQueue.within(budget);
        var reader = numbers.cursor();
        int count = 200_000;
        CompletableFuture<Void> reading = CompletableFuture.runAsync(() -> {
            for (int expected = 0; expected < count; expected++) {
                while (!reader.hasNext()) {
                    Thread.onSpinWait();
                }
                assertThat(reader.next()).isEqualTo(expected);
            }
        });

        for (int i = 0; i < count; i++) {
            numbers.append(i, 1);
            numbers.publish();
        }

        assertThat(reading).succeedsWithin(BOUND);
        assertThat(budget.used()).isZero();
    }

    private static List<WeakReference<Object>> publish(SharedQueue<Object> target, int count) {
        List<WeakReference<Object>> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object item = new Object();
            items.add(new WeakReference<>(item));
            target.append(item, ITEM_BYTES);
            target.publish();
        }
        return items;
    }

    private static void read(SharedQueue<Object>.Cursor cursor, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(cursor.hasNext()).isTrue();
            assertThat(cursor.next()).isNotNull();
        }
    }

    private static void awaitReleased(WeakReference<Object> item) {
        eventually().untilAsserted(() -> {
            if (!item.refersTo(null)) {
                System.gc();
            }
            assertThat(item.get()).isNull();
        });
    }
}
