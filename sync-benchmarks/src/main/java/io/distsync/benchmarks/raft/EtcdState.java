package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.raft.EtcdClient.Message;
import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.SharedState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/** A state under one key of etcd. The threads share the latest state that any of them has seen. */
final class EtcdState implements SharedState {

    private static final int COMPARE_MOD_REVISION = 2;
    private static final int RANGE_COUNT = 4;

    private record Stored(long revision, AppState value) {

        static final Stored ABSENT = new Stored(0, new AppState());

        static Stored of(Message entry) {
            return new Stored(entry.number(3), AppState.parse(entry.bytes(5).toStringUtf8()));
        }
    }

    private final EtcdClient client;
    private final Message key;
    private final AtomicReference<Stored> latest = new AtomicReference<>(Stored.ABSENT);

    EtcdState(EtcdClient client, String key) {
        this.client = client;
        this.key = Message.EMPTY.with(1, key);
    }

    /** Each attempt takes one round trip, because a failed transaction returns the current state. */
    @Override
    public void increment() {
        boolean succeeded;
        do {
            Stored before = Objects.requireNonNull(latest.get());
            AppState next = before.value().incremented();
            Message reply = client.call(EtcdClient.TXN, putOrGet(before.revision(), next));
            succeeded = reply.number(2) == 1;
            Stored after = succeeded
                    ? new Stored(reply.child(1).number(3), next)
                    : Stored.of(reply.child(3).child(1).child(2));
            latest.updateAndGet(known -> known.revision() < after.revision() ? after : known);
        } while (!succeeded);
    }

    /** Returns a view of this state that reads it before each update. */
    SharedState reading() {
        return new SharedState() {
            @Override
            public void increment() {
                latest.set(read());
                EtcdState.this.increment();
            }

            @Override
            public long fetch() {
                return EtcdState.this.fetch();
            }

            @Override
            public void listen(List<LongConsumer> listeners) {
                EtcdState.this.listen(listeners);
            }
        };
    }

    private Stored read() {
        Message reply = client.call(EtcdClient.RANGE, key);
        return reply.number(RANGE_COUNT) == 0 ? Stored.ABSENT : Stored.of(reply.child(2));
    }

    private Message putOrGet(long expectedRevision, AppState value) {
        Message compare = Message.EMPTY
                .with(2, COMPARE_MOD_REVISION)
                .with(3, key.bytes(1))
                .with(6, expectedRevision);
        Message put = Message.EMPTY.with(2, key.with(2, value.toJson()));
        Message get = Message.EMPTY.with(1, key);
        return Message.EMPTY.with(1, compare).with(2, put).with(3, get);
    }

    @Override
    public long fetch() {
        return read().value().counter();
    }

    /** Only one change is under way at a time, so each response has one event. */
    @Override
    public void listen(List<LongConsumer> listeners) {
        client.watch(key, event -> SharedState.deliver(Stored.of(event.child(2)).value(), listeners));
    }
}
