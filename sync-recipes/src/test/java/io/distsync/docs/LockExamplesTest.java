package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/recipes/locks.md. */
class LockExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final List<String> done = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private String ship(String order) {
        assertThat(isFreeElsewhere("order:" + order)).isFalse();
        done.add(order);
        return order;
    }

    private String read(String name) {
        assertThat(isFreeElsewhere(name)).isFalse();
        return name;
    }

    private void write(String name) {
        assertThat(isFreeElsewhere(name)).isFalse();
        done.add(name);
    }

    @Test
    void withLockReturnsTheResult() {
        SyncLocks locks = SyncLocks.using(service);
        String shipped = locks.withLock("order:42", Duration.ofSeconds(5), grant -> ship("42"));

        assertThat(done).containsExactly(shipped);
        assertThat(isFreeElsewhere("order:42")).isTrue();
        locks.close();
    }

    @Test
    void runWithLockAcceptsCheckedExceptions(@TempDir Path directory) throws IOException {
        Path report = directory.resolve("report");
        SyncLocks locks = SyncLocks.using(service);
        locks.runWithLock("nightly report", Duration.ofSeconds(5), grant -> Files.writeString(report, "done"));

        assertThat(report).hasContent("done");
        assertThat(isFreeElsewhere("nightly report")).isTrue();
        locks.close();
    }

    @Test
    void zeroWaitAcquiresAFreeLock() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            Optional<LockGrant> free = locks.tryLock("report", Duration.ZERO);
            free.ifPresent(grant -> {
                try (grant) {
                    write("report");
                }
            });
            assertThat(done).containsExactly("report");
        }
    }

    @Test
    void options() {
        LockOptions options =
                LockOptions.defaults().withLease(Duration.ofSeconds(10)).withMaximumHold(Duration.ofMinutes(5));
        try (SyncLocks locks = SyncLocks.using(service);
                LockGrant grant = locks.tryLock("x", Duration.ZERO, options).orElseThrow()) {
            assertThat(grant.remaining()).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(10));
            assertThat(isFreeElsewhere("x")).isFalse();
        }
    }

    @Test
    void shared() {
        SyncLocks locks = SyncLocks.using(service);
        LockOptions reading = LockOptions.defaults().shared();
        String read = locks.withLock("catalogue", Duration.ofSeconds(5), reading, grant -> read("catalogue"));

        assertThat(read).isEqualTo("catalogue");
        locks.close();
    }

    @Test
    void optionsDeriveFromTheDefaultsOfTheLocks() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            LockOptions reading = locks.defaults().shared();
            String text = locks.withLock("catalogue", Duration.ofSeconds(5), reading, grant -> read("catalogue"));

            assertThat(text).isEqualTo("catalogue");
        }
    }

    @Test
    void grantOfTryLockIsClosedByTheCaller() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            Optional<LockGrant> acquired = locks.tryLock("report", Duration.ZERO);
            if (acquired.isPresent()) {
                try (LockGrant grant = acquired.get()) {
                    writeReport(grant);
                }
            }

            assertThat(done).containsExactly("report");
            assertThat(isFreeElsewhere("report")).isTrue();
        }
    }

    private void writeReport(LockGrant grant) {
        write(grant.name());
    }

    @Test
    void fence() {
        SyncMap<String> map = service.map(Topic.of("orders", String.class));
        try (SyncLocks locks = SyncLocks.using(service);
                LockGrant grant = locks.tryLock("order:42", Duration.ZERO).orElseThrow()) {
            CommitOutcome<String> written =
                    map.commit(commit -> commit.fence(grant.fence()).put("state", "shipped"));
            if (!written.isCommitted()) {
                // a later holder has already written with a greater token
            }
            assertThat(written.isCommitted()).isTrue();
            assertThat(cluster.stored(map)).containsEntry("state", "shipped");
        }
    }

    private boolean isFreeElsewhere(String name) {
        return cluster.node(SyncLocks::using).tryLock(name, Duration.ZERO).isPresent();
    }
}
