package io.distsync.backend.faults;

import io.distsync.SyncService;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A process that reports each call of its event handler. It hangs in the event whose number is its first argument. */
final class HandlerProcess {

    private HandlerProcess() {}

    public static void main(String[] arguments) throws IOException {
        long hangsAt = Long.parseLong(arguments[0]);
        SyncService service = SyncService.using(Store.open(List.of(arguments).subList(1, arguments.length)));
        SyncElections elections = SyncElections.builder(service)
                .defaults(CandidateOptions.defaults().withLease(Duration.ofSeconds(3)))
                .build();
        EventStore.open(service, "accounts", Accounts.TYPES)
                .blockingHandler("mail", EventHandlerOptions.fromBeginning(), (event, token) -> {
                    Processes.report("HANDLED", event.number(), token);
                    if (event.number() == hangsAt) {
                        new CountDownLatch(1).await();
                    }
                })
                .start(elections);
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}
