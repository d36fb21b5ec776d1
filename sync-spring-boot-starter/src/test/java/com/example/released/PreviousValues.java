package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;

import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncFlux;
import io.distsync.boot.SyncListener;
import io.distsync.version.Version;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows a map with previous values, typed keys, {@code laterOnly} and a Reactor stream. */
@Program(releases = "0.4.0")
public class PreviousValues {

    @SyncTopic("members")
    record Member(String name) {}

    private final SyncMap<Member> members;

    PreviousValues(SyncMap<Member> members) {
        this.members = members;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> {
            other.map(Member.class).put("eu/1", new Member("Ada"));
            other.send(Topic.of("motto", String.class), "first");
            run(PreviousValues.class, program -> program.changeMembers(other));
        });
    }

    @SyncListener(prefix = "eu/")
    void typed(long id, @Nullable Member member, @Previous @Nullable Member previous) {
        print("typed", id + " " + previous + " -> " + member);
    }

    @SyncListener(laterOnly = true)
    void later(String key, @Nullable Member member) {
        print("later", key + " " + member);
    }

    @SyncListener(topic = "motto")
    void motto(String motto, @Previous Optional<String> previous) {
        print("state", previous + " -> " + motto);
    }

    private void changeMembers(SyncService other) {
        members.follow(
                Scope.entries(),
                Version.ABSENT,
                MapListener.withPrevious((change, previous) -> print("lambda", text(change) + " " + previous)));
        var unused = SyncFlux.changes(members).subscribe(changes -> print("flux", text(changes)));
        await("WRITE eu/1 Member[name=Ada] @1 after @0 null", "lambda");
        await("[WRITE eu/1 Member[name=Ada] @1 after @0]", "flux");

        print(
                "result",
                members.updateIfPresent("eu/1", ada -> new Member("Ada L.")).map(Transcript::text));
        print("result", members.updateIfPresent("eu/2", absent -> new Member("nobody")));
        print(
                "result",
                members.compute("eu/2", absent -> Optional.of(new Member("Bob")))
                        .map(Transcript::text));
        print("result", members.compute("eu/1", ada -> Optional.empty()).map(Transcript::text));
        SyncMap<Member> remote = other.map(Member.class);
        remote.put("eu/no-number", new Member("Cy"));
        remote.put("us/3", new Member("Dan"));
        remote.remove("eu/2");
        other.send(Topic.of("motto", String.class), "second");

        await("2 Member[name=Bob] -> null", "typed");
        await("eu/2 null", "later");
        await("DELETE eu/2 absent null @7 after @3 Member[name=Bob]", "lambda");
        await("[DELETE eu/2 absent null @7 after @3]", "flux");
        await("Optional[first] -> second", "state");
    }
}
