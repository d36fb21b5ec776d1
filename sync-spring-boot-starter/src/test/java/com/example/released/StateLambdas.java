package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;

import io.distsync.CasResult;
import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.version.Version;

/** Updates a state and an entry, and follows both with lambdas. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class StateLambdas {

    record Stock(int items) {}

    private static final Topic<Stock> STOCK = Topic.of("stock", Stock.class).withInitial(() -> new Stock(0));
    private static final Topic<String> ROOMS = Topic.of("rooms", String.class);

    private final SyncService sync;

    StateLambdas(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> run(StateLambdas.class, program -> {
            program.followState(other);
            program.followEntry(other);
        }));
    }

    private void followState(SyncService other) {
        other.send(STOCK, new Stock(1));
        Versioned<Stock> stored = other.send(STOCK, new Stock(2));
        DistributedSync<Stock> stock = sync.sync(STOCK);
        print("result", text(stock.versioned()));
        stock.onChange(state -> print("lambda", text(state)));
        stock.onChange(Delivery.EVERY, new Inspector());
        await("Stock[items=2] @2", "lambda", "inspector");

        print("result", text(sync.optimisticUpdate(STOCK, old -> new Stock(old.items() + 1))));
        print("result", stock.get());
        CasResult<Stock> stale = sync.compareAndSet(STOCK, stored.version(), new Stock(9));
        print("result", stale.isCommitted() + " " + text(stale.current()));
        other.send(STOCK, new Stock(-1));
        print("result", other.delete(STOCK));
        other.send(STOCK, new Stock(7));
        await("Stock[items=7] @6", "lambda", "inspector");
        print("result", stock.get() + " " + stock.status().state());
    }

    private void followEntry(SyncService other) {
        SyncMap<String> rooms = other.map(ROOMS);
        rooms.put("lobby", "open");
        rooms.put("cellar", "dark");
        DistributedSync<String> lobby = sync.map(ROOMS).sync("lobby");
        print("result", lobby.get());
        lobby.onChange(state -> print("entry", text(state)));
        await("open @1", "entry");

        rooms.put("cellar", "lit");
        rooms.remove("lobby");
        rooms.put("lobby", "full");
        await("full @5", "entry");
        print("result", lobby.get());
    }

    private static final class Inspector implements SyncListenerCallbacks<Stock> {

        @Override
        public void onChange(Versioned<Stock> state) {
            if (state.value().items() < 0) {
                throw new IllegalStateException("negative stock");
            }
            print("inspector", text(state));
        }

        @Override
        public void onReset(Version from, Version to, Versioned<Stock> current) {
            print("inspector", "reset to " + text(current));
        }

        @Override
        public void onError(Throwable error) {
            print("inspector", error);
        }
    }
}
