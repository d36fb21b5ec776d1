package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.ElectionView;
import io.distsync.election.Leader;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/recipes/elections.md. */
class ElectionExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final Importer importer = new Importer();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static final class Importer {

        private final List<String> calls = new CopyOnWriteArrayList<>();

        void start(LeaderTerm term) {
            calls.add("start " + term.election());
        }

        void stop() {
            calls.add("stop");
        }

        void importNext() {
            calls.add("import");
        }

        boolean isConnected() {
            return true;
        }
    }

    @Test
    void join() {
        SyncElections elections = SyncElections.using(service);
        Candidacy candidacy = elections.join("importer", new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                importer.start(term);
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {
                importer.stop();
            }
        });

        eventually().until(candidacy::isLeader);
        assertThat(cluster.node(SyncElections::using).observe("importer").leader())
                .isPresent();
        elections.close();
        assertThat(importer.calls).containsExactly("start importer", "stop");
    }

    private static final class ImportLoop implements LeadershipListener {

        private final Importer importer;

        ImportLoop(Importer importer) {
            this.importer = importer;
        }

        @Override
        public void elected(LeaderTerm term) {
            while (term.isValid()) {
                importer.importNext();
            }
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {
            importer.stop();
        }
    }

    @Test
    void loop() {
        try (SyncElections elections = SyncElections.using(service)) {
            Candidacy candidacy = elections.join("importer", new ImportLoop(importer));
            eventually().until(() -> importer.calls.contains("import"));
            candidacy.close();
        }
        assertThat(importer.calls).last().isEqualTo("stop");
        assertThat(cluster.node(SyncElections::using).observe("importer").leader())
                .isEmpty();
    }

    @Test
    void options() {
        CandidateOptions primary = CandidateOptions.defaults()
                .withLease(Duration.ofSeconds(10))
                .withPriority(10)
                .withFailBack(Duration.ofMinutes(1))
                .withHealth(importer::isConnected, Duration.ofSeconds(2));
        try (SyncElections elections = SyncElections.using(service)) {
            Candidacy candidacy = elections.join("importer", primary, new ImportLoop(importer));
            eventually().until(candidacy::isLeader);
            assertThat(cluster.node(SyncElections::using).observe("importer").leader())
                    .isPresent();
        }
    }

    @Test
    void fence() {
        SyncMap<String> map = service.map(Topic.of("imported", String.class));
        try (SyncElections elections = SyncElections.using(service)) {
            Candidacy candidacy = elections.join("importer", new ImportLoop(importer));
            eventually().until(candidacy::isLeader);
            LeaderTerm term = candidacy.term().orElseThrow();
            CommitOutcome<String> written =
                    map.commit(commit -> commit.fence(term.fence()).put("position", "4711"));
            if (!written.isCommitted()) {
                // a newer leader has already written
            }
            assertThat(written.isCommitted()).isTrue();
            assertThat(cluster.stored(map)).containsEntry("position", "4711");
        }
    }

    @Test
    void observe() {
        Candidacy candidacy = cluster.node(
                        node -> SyncElections.builder(node).owner("host-1").build())
                .join("importer", new ImportLoop(importer));
        eventually().until(candidacy::isLeader);

        try (SyncElections elections = SyncElections.using(service)) {
            ElectionView view = elections.observe("importer");
            Optional<Leader> leader = view.leader();
            view.onChange(now -> System.out.println("importer: " + now.map(Leader::owner)));

            assertThat(leader).map(Leader::owner).contains("host-1");
        }
    }
}
