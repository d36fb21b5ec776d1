package io.distsync.registry.balance;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.registry.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class JobCountsTest {

    private final InProcessJobCounts counts = new InProcessJobCounts();
    private final ServiceInstance one = Fleet.instance("one");
    private final ServiceInstance other = Fleet.instance("other");

    @Test
    @DisplayName("R28: a running job counts for its instance and for the total")
    void counted() {
        IntSupplier atOne = counts.of(one);
        JobCounts.Job first = counts.begin(one);
        JobCounts.Job second = counts.begin(one);
        JobCounts.Job third = counts.begin(other);
        assertThat(atOne.getAsInt()).isEqualTo(2);
        assertThat(counts.of(other).getAsInt()).isEqualTo(1);
        assertThat(counts.total()).isEqualTo(3);

        first.close();
        second.close();
        third.close();
        assertThat(atOne.getAsInt()).isZero();
        assertThat(counts.total()).isZero();
    }

    @Test
    @DisplayName("R28: closing a job twice decrements the counts once")
    void endedTwice() {
        JobCounts.Job job = counts.begin(one);
        JobCounts.Job another = counts.begin(one);
        job.close();
        job.close();
        assertThat(counts.of(one).getAsInt()).isEqualTo(1);
        assertThat(counts.total()).isEqualTo(1);
        another.close();
    }

    @Test
    @DisplayName("R28: an instance that registers again keeps its running jobs")
    void registeredAgain() {
        JobCounts.Job job = counts.begin(one);
        IntSupplier again = counts.of(one.withWeight(7).withMetadata(Map.of("version", "2")));
        assertThat(again.getAsInt()).isEqualTo(1);
        job.close();
        assertThat(again.getAsInt()).isZero();
    }

    @Test
    @DisplayName("R28: concurrent jobs are counted exactly")
    void manyThreads() throws InterruptedException {
        Queue<JobCounts.Job> running = new ConcurrentLinkedQueue<>();
        List<Thread> threads = IntStream.range(0, 4)
                .mapToObj(i -> new Thread(() -> {
                    for (int job = 0; job < 20_000; job++) {
                        JobCounts.Job started = counts.begin(job % 2 == 0 ? one : other);
                        if (job < 10) {
                            running.add(started);
                        } else {
                            started.close();
                        }
                    }
                }))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join(BOUND.toMillis());
        }
        System.gc(); // Only the running jobs keep the counters alive.
        assertThat(counts.of(one).getAsInt()).isEqualTo(20);
        assertThat(counts.of(other).getAsInt()).isEqualTo(20);
        assertThat(counts.total()).isEqualTo(40);
        running.forEach(JobCounts.Job::close);
        assertThat(counts.total()).isZero();
    }

    @Test
    @DisplayName("R28: threads that race to begin the first job of an instance share one counter")
    void firstJobs() throws InterruptedException {
        List<ServiceInstance> instances = Fleet.of(20_000);
        Queue<JobCounts.Job> jobs = new ConcurrentLinkedQueue<>();
        List<Thread> threads = IntStream.range(0, 4)
                .mapToObj(i -> new Thread(() -> instances.forEach(instance -> jobs.add(counts.begin(instance)))))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join(BOUND.toMillis());
        }
        assertThat(instances).allMatch(instance -> counts.of(instance).getAsInt() == 4);
        jobs.forEach(JobCounts.Job::close);
        assertThat(counts.total()).isZero();
    }

    @Test
    @DisplayName("R31: unreferenced counters are dropped")
    void dropped() {
        JobCounts.Job job = counts.begin(one);
        for (int i = 0; i < 1_000; i++) {
            counts.begin(Fleet.instance("gone" + i)).close();
        }
        System.gc(); // Once, because each collection stops the thread that enqueues the cleared references.
        eventually().untilAsserted(() -> assertThat(counts.size()).isEqualTo(1));
        assertThat(counts.of(one).getAsInt()).isEqualTo(1);
        job.close();
    }
}
