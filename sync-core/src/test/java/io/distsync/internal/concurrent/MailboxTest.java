package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {

    private final List<Throwable> errors = new ArrayList<>();
    private final List<String> ran = new ArrayList<>();
    private final Mailbox mailbox = Mailbox.direct(errors::add);

    @Test
    void nestedTaskRunsAfterThePostingTask() {
        mailbox.post(() -> {
            mailbox.post(() -> ran.add("inner"));
            ran.add("outer");
        });

        assertThat(ran).containsExactly("outer", "inner");
    }

    @Test
    void errorGoesToTheHandlerAndLaterTasksRun() {
        LinkageError error = new LinkageError("scripted");
        mailbox.post(() -> {
            mailbox.post(() -> ran.add("queued"));
            throw error;
        });
        mailbox.post(() -> ran.add("later"));

        assertThat(ran).containsExactly("queued", "later");
        assertThat(errors).containsExactly(error);
    }

    @Test
    void queuedTasksShareOneExecutorTask() {
        List<Runnable> submitted = new ArrayList<>();
        Mailbox onExecutor = Mailbox.on(submitted::add, errors::add);
        onExecutor.post(() -> ran.add("first"));
        onExecutor.post(() -> ran.add("second"));
        assertThat(ran).isEmpty();

        submitted.remove(0).run();

        assertThat(ran).containsExactly("first", "second");
        assertThat(submitted).isEmpty();
    }

    @Test
    void enteredMailboxQueuesTasksUntilExit() {
        assertThat(mailbox.tryEnter()).isTrue();
        mailbox.post(() -> ran.add("queued"));
        assertThat(mailbox.tryEnter()).isFalse();
        assertThat(mailbox.size()).isEqualTo(2);
        assertThat(ran).isEmpty();

        mailbox.exit();

        assertThat(ran).containsExactly("queued");
        assertThat(mailbox.size()).isZero();
    }

    @Test
    void concurrentTasksNeverOverlapAndKeepTheOrderOfEachThread() throws InterruptedException {
        int tasksPerThread = 50_000;
        int[] next = new int[4];
        int[] total = {0};
        List<Thread> threads = IntStream.range(0, next.length)
                .mapToObj(thread -> new Thread(() -> IntStream.range(0, tasksPerThread)
                        .forEach(task -> mailbox.post(() -> {
                            total[0]++;
                            if (next[thread] == task) {
                                next[thread]++;
                            }
                        }))))
                .toList();

        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(next).containsOnly(tasksPerThread);
        assertThat(total[0]).isEqualTo(next.length * tasksPerThread);
    }
}
