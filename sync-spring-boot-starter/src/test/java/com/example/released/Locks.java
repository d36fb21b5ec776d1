package com.example.released;

import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;

/** Competes with another node for a lock, through an annotation and through the API, and fences a late write. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class Locks {

    private static final Topic<String> REPORT = Topic.of("report", String.class).withInitial(() -> "");

    private final SyncService sync;
    private final SyncLocks locks;
    private final Reports reports;

    Locks(SyncService sync, SyncLocks locks, Reports reports) {
        this.sync = sync;
        this.locks = locks;
        this.reports = reports;
    }

    public static void main(String[] arguments) {
        run(
                Locks.class,
                program -> onOtherNode(other -> {
                    try (SyncLocks remote = SyncLocks.using(other)) {
                        program.compete(remote);
                    }
                }));
    }

    private void compete(SyncLocks remote) {
        LockGrant held = remote.tryLock("report", BOUND).orElseThrow();
        print("result", locks.tryLock("report", Duration.ZERO).isPresent());
        printOutcome("result", reports::writeNow);
        reports.writeIfFree();
        CompletableFuture<String> waiting = CompletableFuture.supplyAsync(reports::writeInTurn);
        print("result", text(sync.fencedUpdate(REPORT, held.fence(), old -> "first draft")));
        print("holder", "the other node");
        print("result", held.release());
        print("result", waiting.join());

        try (LockGrant grant = locks.tryLock("report", BOUND).orElseThrow()) {
            print("result", "has a higher token: " + (grant.token().compareTo(held.token()) > 0));
            print("result", remote.tryLock("report", Duration.ZERO).isPresent());
            print("result", text(sync.fencedUpdate(REPORT, grant.fence(), old -> "second draft")));
        }
        printOutcome("result", () -> sync.fencedUpdate(REPORT, held.fence(), old -> "late draft"));
        print("result", held.isValid() + " " + held.release());
    }

    @Component
    static class Reports {

        @SyncLocked("report")
        public String writeNow() {
            return "written at once";
        }

        @SyncLocked(name = "report", onBusy = OnBusy.SKIP)
        public void writeIfFree() {
            print("holder", "a call that should be skipped");
        }

        @SyncLocked(name = "report", waitFor = "60s")
        public String writeInTurn() {
            print("holder", "the waiting call");
            return "written in turn";
        }
    }
}
