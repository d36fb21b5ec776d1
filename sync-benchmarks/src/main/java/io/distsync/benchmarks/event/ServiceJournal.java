package io.distsync.benchmarks.event;

import io.distsync.SyncService;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import java.util.List;

/** The distsync contender. */
public record ServiceJournal(EventStore<ItemAdded> store) implements Journal {

    static Journal onRedis(Fixture fixture) {
        return open(fixture, fixture.service(fixture.backend(fixture.startRedis())));
    }

    /** Opens an event store without a size limit. */
    public static ServiceJournal open(Fixture fixture, SyncService service) {
        return new ServiceJournal(fixture.own(EventStore.builder(service, "orders", ItemAdded.TYPES)
                .maxBytes(Long.MAX_VALUE)
                .build()));
    }

    @Override
    public void append(String stream, ItemAdded event) {
        store.append(stream, Expected.any(), List.of(event));
    }

    @Override
    public long length(String stream) {
        return store.version(stream);
    }
}
