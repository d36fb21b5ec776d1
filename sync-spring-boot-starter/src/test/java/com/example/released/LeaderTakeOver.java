package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Indexes a map only as the leader, and takes over from another node that has led during several changes. */
@Program(releases = "0.4.0")
public class LeaderTakeOver {

    private static final Topic<String> PAGES = Topic.of("pages", String.class);

    private final SyncService sync;

    LeaderTakeOver(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        onOtherNode(other -> {
            try (SyncElections elections = SyncElections.using(other)) {
                Candidacy leader = elections.join("indexer", new OtherLeader());
                await("is elected", "other node");
                other.map(PAGES).put("home", "v1");
                run(LeaderTakeOver.class, program -> program.handOver(other.map(PAGES), leader));
            }
        });
    }

    @SyncListener(topic = "pages")
    void follow(String page, @Nullable String text) {
        print("every node", page + " " + text);
    }

    private void handOver(SyncMap<String> pages, Candidacy leader) {
        pages.put("draft", "v1");
        pages.put("about", "v1");
        pages.put("home", "v2");
        pages.remove("draft");
        await("draft null", "every node");
        eventually().until(this::listenersHaveCaughtUp);
        print("leader", "the other node leaves");
        leader.close();
        await("CLOSED", "other node");
        await("home null -> v2", "leader");

        pages.put("home", "v3");
        await("home v2 -> v3", "leader");
        await("home v3", "every node");
    }

    private boolean listenersHaveCaughtUp() {
        return sync.status().topics().stream()
                .flatMap(topic -> topic.listeners().stream())
                .allMatch(listener -> listener.lag() == 0);
    }

    private static final class OtherLeader implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {
            print("other node", "is elected");
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {
            print("other node", reason);
        }
    }

    @Component
    static class Indexer {

        @LeaderOnly("indexer")
        @SyncListener(topic = "pages")
        public void index(String page, @Nullable String text, @Previous @Nullable String previous) {
            print("leader", page + " " + previous + " -> " + text);
        }
    }
}
