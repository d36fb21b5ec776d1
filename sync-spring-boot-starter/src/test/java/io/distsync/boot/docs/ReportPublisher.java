package io.distsync.boot.docs;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/leases.md. */
@Service
class ReportPublisher {

    private final SyncLocks locks;
    private final SyncMap<String> reports;

    ReportPublisher(SyncLocks locks, SyncService service) {
        this.locks = locks;
        this.reports = service.map(Topic.of("reports", String.class));
    }

    /** Returns false if a newer holder of the lock has already written. */
    boolean publish(String text) {
        return locks.withLock("report", Duration.ofSeconds(5), grant -> {
            CommitOutcome<String> outcome =
                    reports.commit(commit -> commit.fence(grant.fence()).put("daily", text));
            return outcome.isCommitted();
        });
    }
}
