package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.stereotype.Component;

/** Follows a map with a {@code MapListener} bean, with a lambda for each scope, and through a replica. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class MapSubscriptions {

    private static final Topic<Long> ACCOUNTS = Topic.of("accounts", Long.class);

    private final SyncMap<Long> accounts;
    private final Ledger ledger;

    MapSubscriptions(SyncService sync, Ledger ledger) {
        this.accounts = sync.map(ACCOUNTS);
        this.ledger = ledger;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> run(MapSubscriptions.class, program -> program.transfer(other.map(ACCOUNTS))));
    }

    private void transfer(SyncMap<Long> remote) {
        Version first = remote.put("bob", 10L).version();
        remote.put("ada", 20L, LeaseOptions.lease("session-1", Duration.ofHours(1)));
        MapReplica<Long> replica = accounts.replica();
        print("result", replica.get("ada").map(Transcript::text));
        subscribe(replica, first);

        remote.commit(commit -> commit.add("ada", -5).add("bob", 5));
        print(
                "result",
                accounts.commit(commit -> commit.expectAbsent("ada").put("cy", 1L))
                        .isCommitted());
        accounts.put("cy", 30L);
        print("result", replica.get("cy").map(Transcript::text));
        remote.remove("bob");
        remote.put("ada", 0L);
        await("[WRITE ada 0 @7 after @3]", "bean", "entries", "keys", "log", "resumed", "replica");
        print(
                "result",
                new TreeSet<>(replica.entries().keySet()) + " @"
                        + replica.version().revision());
    }

    private void subscribe(MapReplica<Long> replica, Version position) {
        accounts.follow(Scope.entries(), Version.ABSENT, ledger);
        await("snapshot [ada=20 session-1, bob=10 null] @2", "bean");
        awaitFirstCall("entries", listener -> accounts.follow(Scope.entries(), Version.ABSENT, listener));
        awaitFirstCall("keys", listener -> accounts.follow(Scope.keys(Set.of("ada")), Version.ABSENT, listener));
        awaitFirstCall("log", listener -> accounts.follow(Scope.log(), position, listener));
        awaitFirstCall("resumed", listener -> accounts.follow(Scope.entries(), position, listener));
        awaitFirstCall("replica", replica::onChange);
    }

    private static void awaitFirstCall(String channel, Consumer<MapListener<Long>> registration) {
        CompletableFuture<Boolean> called = new CompletableFuture<>();
        registration.accept(changes -> {
            print(channel, text(changes));
            called.complete(true);
        });
        called.orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Component
    static class Ledger implements MapListener<Long> {

        @Override
        public void onSnapshot(List<MapEntry<Long>> entries, Version head) {
            List<String> texts = entries.stream()
                    .map(entry -> entry.key() + "=" + entry.value() + " " + entry.leaseId())
                    .toList();
            print("bean", "snapshot " + texts + " @" + head.revision());
        }

        @Override
        public void onChanges(List<MapChange<Long>> changes) {
            print("bean", text(changes));
        }

        @Override
        public void onReset(Version from, Version to) {
            print("bean", "reset");
        }
    }
}
