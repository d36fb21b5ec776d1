package io.distsync.benchmarks.fleet;

import io.distsync.SyncService;
import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import io.distsync.event.EventStore;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Presents a stream of distsync's event store as a state whose counter is the number of events. */
public record EventStream(Fixture fixture, ServiceJournal journal, String stream) implements SharedState {

    /** Returns a store in which each node opens the same event store. */
    public static Store store(Fixture fixture, Supplier<SyncService> services) {
        return () -> {
            ServiceJournal journal = ServiceJournal.open(fixture, services.get());
            return stream -> new EventStream(fixture, journal, stream);
        };
    }

    @Override
    public void increment() {
        journal.append(stream, ItemAdded.SAMPLE);
    }

    @Override
    public long fetch() {
        return journal.length(stream);
    }

    /** A failed subscription passes an impossible counter, which fails the run. */
    @Override
    public void listen(List<LongConsumer> listeners) {
        EventStore<ItemAdded> events = journal.store();
        for (LongConsumer listener : listeners) {
            fixture.onClose(events.subscribe(
                    events.position(), event -> listener.accept(event.number()), failure -> listener.accept(-1)));
        }
    }
}
