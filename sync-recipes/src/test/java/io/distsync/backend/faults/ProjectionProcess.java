package io.distsync.backend.faults;

import io.distsync.SyncService;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.EventStore;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;

/** A process that runs a projection until the test kills it. Its arguments are those of {@link Store#open(List)}. */
final class ProjectionProcess {

    private ProjectionProcess() {}

    public static void main(String[] arguments) throws IOException {
        SyncService service = SyncService.using(Store.open(List.of(arguments)));
        SyncElections elections = SyncElections.builder(service)
                .owner(String.valueOf(ProcessHandle.current().pid()))
                .defaults(CandidateOptions.defaults().withLease(Duration.ofSeconds(2)))
                .build();
        EventStore.open(service, "accounts", Accounts.TYPES)
                .projection("sum", Accounts.sum(service, "sum", Event::amount))
                .start(elections);
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}
