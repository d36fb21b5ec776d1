package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;

import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.Selection;
import io.distsync.boot.SyncListener;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows a map with listener methods of each signature, through writes, a commit, a removal and an expiry. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class MapMethods {

    @SyncTopic("carts")
    record Cart(int items) {}

    private final SyncMap<Cart> carts;

    MapMethods(SyncMap<Cart> carts) {
        this.carts = carts;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> {
            SyncMap<Cart> remote = other.map(Topic.of(Cart.class));
            remote.put("us/cy", new Cart(1));
            remote.put("eu/bob", new Cart(2));
            remote.put("eu/ada", new Cart(3));
            run(MapMethods.class, program -> program.shop(remote));
        });
    }

    @SyncListener
    void all(String user, @Nullable Cart cart, Change.Cause cause, Version version) {
        print("all", cause + " " + user + " " + cart + " @" + version.revision());
    }

    @SyncListener(prefix = "eu/")
    void european(String user, Optional<Cart> cart) {
        print("prefix", user + " " + cart);
    }

    @SyncListener
    void change(MapChange<Cart> change) {
        print("change", text(change));
    }

    @SyncListener(prefix = "eu/")
    void commit(List<MapChange<Cart>> changes) {
        print("commit", text(changes));
    }

    private void shop(SyncMap<Cart> remote) {
        await("WRITE eu/ada Cart[items=3] @3", "all");
        await("eu/ada Optional[Cart[items=3]]", "prefix");
        await("WRITE eu/ada Cart[items=3] @3 after @0", "change");
        await("[WRITE eu/bob Cart[items=2] @2 after @0, WRITE eu/ada Cart[items=3] @3 after @0]", "commit");
        print("result", text(carts.update("eu/ada", cart -> new Cart(cart.items() + 1))));
        print("result", carts.putIfAbsent("eu/bob", new Cart(9)).isCommitted());
        remote.commit(commit ->
                commit.put("eu/dan", new Cart(5)).put("us/eve", new Cart(6)).delete("eu/bob"));
        print("result", carts.remove("us/cy") + " " + carts.remove("us/cy"));
        carts.put("eu/guest", new Cart(7), LeaseOptions.ttl(Duration.ofMillis(1)));
        await("eu/guest Optional.empty", "prefix");

        remote.put("eu/last", new Cart(8));
        await("WRITE eu/last Cart[items=8] @11", "all");
        await("eu/last Optional[Cart[items=8]]", "prefix");
        await("WRITE eu/last Cart[items=8] @11 after @0", "change");
        await("[WRITE eu/last Cart[items=8] @11 after @0]", "commit");
        print(
                "result",
                carts.read(Selection.first("", 10)).entries().stream()
                        .map(MapEntry::key)
                        .toList());
    }
}
