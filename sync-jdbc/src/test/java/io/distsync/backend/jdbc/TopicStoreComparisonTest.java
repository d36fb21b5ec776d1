package io.distsync.backend.jdbc;

import static io.distsync.backend.support.ReferenceTopic.REJECTED;
import static io.distsync.backend.support.ReferenceTopic.describe;
import static io.distsync.backend.support.ReferenceTopic.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.support.MutationRules;
import io.distsync.backend.support.RandomCommits;
import io.distsync.backend.support.ReferenceTopic;
import io.distsync.backend.support.TopicStore;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Compares PostgreSQL with {@link TopicStore}, the reference implementation of the commit rules, on random input. */
@ServerTest
class TopicStoreComparisonTest {

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, server.createDatabase());
    private final List<SyncBackend> clients = new ArrayList<>();
    private final Map<String, Integer> kinds = new TreeMap<>();
    private long now;

    @AfterEach
    void close() {
        clients.forEach(SyncBackend::close);
        store.close();
    }

    @Test
    void commitsRetriesReadsRenewalsAndExpiriesAgree() {
        SyncBackend backend = open();
        RandomTrials.run(Integer.getInteger("sync.test.trials", 25), random -> {
            ReferenceTopic reference = new ReferenceTopic(backend, () -> now, this::count);
            RandomCommits commits = new RandomCommits(random, reference.topic, 1, true, random.below(4) > 0);
            List<Commit> sent = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                int action = step == 0 ? 0 : random.below(10);
                if (action < 6) {
                    Commit commit = action < 5 ? commits.commit() : sent.get(random.below(sent.size()));
                    sent.add(commit);
                    CommitResult result = send(backend, commit);
                    reference.compare(commit, result);
                    if (result != null) {
                        commits.learn(result);
                    } else { // a rejection also undoes the expiries of its commit
                        MutationRules.forEachKey(commit, key -> read(backend, reference.topic, Selection.keys(key)));
                    }
                } else if (action == 6 && reference.model.head().revision() > 0) {
                    Selection selection = commits.selection();
                    Page expected = ((CommitResult.Committed) reference.model.commit(commits.reading(selection), now))
                            .selected();
                    assertThat(describe(read(backend, reference.topic, selection)))
                            .isEqualTo(describe(expected));
                } else if (action == 7) {
                    Lease lease =
                            new Lease(reference.topic, commits.key(), RandomCommits.LEASE_IDS.get(random.below(2)));
                    boolean renewed = backend.keepAlive(List.of(lease))
                            .toCompletableFuture()
                            .join()
                            .isEmpty();
                    assertThat(renewed).isEqualTo(reference.model.keepAlive(lease.key(), lease.id(), now));
                    count(renewed ? "renewed" : "gone");
                    read(
                            backend,
                            reference.topic,
                            Selection.keys(lease.key())); // a renewal leaves the expiry to others
                } else {
                    int millis = random.between(1, 6);
                    now += millis;
                    store.execute("UPDATE clock SET now = now + " + millis);
                }
            }
            reference.compareHistory();
            verifyCounts(reference.topic);
        });

        assertThat(kinds)
                .containsKeys("Committed", "Conflict", REJECTED, "renewed", "gone", "EXPIRED", "DELETE", "WRITE");
    }

    @Test
    void concurrentCommitsAgreeInTheOrderOfTheirHeads() {
        record Call(Commit commit, CommitResult result, boolean changes) {}
        List<SyncBackend> nodes = List.of(open(), open(), open(), open());
        RandomTrials.run(Integer.getInteger("sync.test.trials", 25) / 5, random -> {
            ReferenceTopic reference = new ReferenceTopic(nodes.get(0), () -> now, this::count);
            List<Call> calls = new ArrayList<>();
            List<RandomCommits> senders = IntStream.range(0, nodes.size())
                    .mapToObj(node -> new RandomCommits(random, reference.topic, node + 1, false, true))
                    .toList();
            for (int round = 0; round < 40; round++) {
                // Fences change without a revision, so the heads would not reveal the order of commits with fences.
                List<Commit> commits = senders.stream()
                        .map(sender -> Stream.generate(sender::commit)
                                .filter(commit -> commit.checks().stream().noneMatch(Check.Fence.class::isInstance))
                                .findFirst()
                                .orElseThrow())
                        .toList();
                List<CompletionStage<CommitResult>> replies = IntStream.range(0, nodes.size())
                        .mapToObj(node -> nodes.get(node).commit(commits.get(node)))
                        .toList();
                for (int node = 0; node < nodes.size(); node++) {
                    CommitResult result = resultOf(replies.get(node));
                    if (result != null) {
                        senders.forEach(sender -> sender.learn(result));
                        calls.add(new Call(
                                commits.get(node),
                                result,
                                result instanceof CommitResult.Committed committed
                                        && committed.outcomes().stream().anyMatch(Objects::nonNull)));
                    }
                }
            }
            calls.sort(
                    Comparator.comparing((Call call) -> call.result().head()).thenComparing(call -> !call.changes()));
            calls.forEach(call -> reference.compare(call.commit(), call.result()));
            reference.compareHistory();
        });

        assertThat(kinds).containsKeys("Committed", "Conflict");
    }

    /** The head counts the entries and the leases, so that {@code sync_describe} need not visit them. */
    private void verifyCounts(String topic) {
        assertThat(store.holds("""
                (entries, leases) = (stored, leased) AND longest_ttl >= coalesce(longest, 0) FROM sync_topic t, LATERAL (
                    SELECT count(*), count(lease), max(ttl) FROM sync_entry WHERE topic = t.topic) e (stored, leased, longest)
                WHERE topic = '%s'""".formatted(topic)))
                .as("the counts in the head match the entries")
                .isTrue();
    }

    private SyncBackend open() {
        SyncBackend backend = store.builder(server.port()).withoutSweeps().build();
        clients.add(backend);
        return backend;
    }

    private void count(String kind) {
        kinds.merge(kind, 1, Integer::sum);
    }

    private static Page read(SyncBackend backend, String topic, Selection selection) {
        return backend.read(topic, selection).toCompletableFuture().join();
    }

    private static @Nullable CommitResult send(SyncBackend backend, Commit commit) {
        return resultOf(backend.commit(commit));
    }
}
