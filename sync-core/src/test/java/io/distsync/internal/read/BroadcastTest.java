package io.distsync.internal.read;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.distsync.internal.context.Dispatcher;
import io.distsync.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which items a broadcast retains and which items its readers receive. */
class BroadcastTest {

    private static final int CAPACITY = 8;

    private final Dispatcher dispatcher = new Dispatcher("distsync-broadcast-test-", new VirtualTime());
    private final Broadcast<Object> broadcast = new Broadcast<>(CAPACITY);

    @AfterEach
    void close() {
        dispatcher.close(Duration.ofSeconds(5));
    }

    @Test
    void readerThatNeverCatchesUpStillReleasesItems() {
        Reader quick = new Reader();
        Reader slow = new Reader();
        List<WeakReference<Object>> first = publish(2);
        slow.read(1);
        List<WeakReference<Object>> second = publish(2);
        quick.read(4);
        slow.read(1);
        first.forEach(BroadcastTest::awaitReleased);
        assertThat(second).allMatch(item -> item.get() != null);
        slow.read(2);
        second.forEach(BroadcastTest::awaitReleased);
    }

    @Test
    void readerThatLeavesKeepsNothing() {
        Reader staying = new Reader();
        Reader leaving = new Reader();
        List<WeakReference<Object>> items = publish(3);
        staying.read(3);
        leaving.read(1);
        broadcast.remove(leaving);
        items.forEach(BroadcastTest::awaitReleased);
        assertThat(leaving.cursor.hasNext()).isFalse();
    }

    @Test
    void readerThatWasOverrunSkipsAndKeepsNothing() {
        Reader quick = new Reader();
        Reader slow = new Reader();
        List<WeakReference<Object>> items = new ArrayList<>();
        for (int i = 0; i < 2 * CAPACITY; i++) {
            items.addAll(publish(1));
            quick.read(1);
        }
        items.subList(0, CAPACITY).forEach(BroadcastTest::awaitReleased);
        assertThat(slow.cursor.next()).as("overwritten").isNull();
        slow.cursor.skip();
        items.forEach(BroadcastTest::awaitReleased);
        assertThat(slow.cursor.hasNext()).isFalse();

        List<WeakReference<Object>> next = publish(1);
        slow.read(1);
        quick.read(1);
        awaitReleased(next.get(0));
    }

    @Test
    void newReaderReceivesOnlyLaterItems() {
        Reader first = new Reader();
        publish(2);
        Reader second = new Reader();
        publish(1);
        assertThat(first.cursor.lag()).isEqualTo(3);
        assertThat(second.cursor.lag()).isEqualTo(1);
        first.read(3);
        second.read(1);
    }

    /** Copying all tasks on each addition would allocate a gigabyte. */
    @Test
    void addingManyTasksAllocatesALittleForEach() {
        int count = 10_000;
        List<SerialTask> tasks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            tasks.add(new Idle());
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getThreadAllocatedBytes(Thread.currentThread().getId());
        tasks.forEach(broadcast::add);
        tasks.forEach(broadcast::remove);
        long allocated = threads.getThreadAllocatedBytes(Thread.currentThread().getId()) - before;
        assertThat(allocated / count).as("bytes for each task").isLessThan(1_000);
    }

    private List<WeakReference<Object>> publish(int count) {
        List<WeakReference<Object>> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object item = new Object();
            items.add(new WeakReference<>(item));
            broadcast.publish(item);
        }
        return items;
    }

    private static void awaitReleased(WeakReference<Object> item) {
        eventually().untilAsserted(() -> {
            if (!item.refersTo(null)) {
                System.gc();
            }
            assertThat(item.get()).isNull();
        });
    }

    /** A task without work. */
    private class Idle extends SerialTask {

        Idle() {
            super(dispatcher, Duration.ZERO);
        }

        @Override
        boolean step() {
            return false;
        }
    }

    /** A task whose cursor the test moves. */
    private final class Reader extends Idle {

        private final Broadcast.Cursor<Object> cursor = broadcast.cursor();

        Reader() {
            broadcast.addReader(this, cursor);
        }

        void read(int count) {
            for (int i = 0; i < count; i++) {
                assertThat(cursor.hasNext()).isTrue();
                assertThat(cursor.next()).isNotNull();
            }
        }
    }
}
