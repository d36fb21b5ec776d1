package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The size estimates and the epochs of a {@link TopicStore}. */
class TopicStoreAccountingTest {

    private static final TopicOptions SHORT_LOG =
            TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(256));

    @Test
    void runningEstimateEqualsAFreshOneAndThePredictedGrowth() {
        RandomTrials.run(20, random -> {
            TopicStore store = new TopicStore("topic", 1, Version.ABSENT, changes -> {});
            for (int i = 0; i < 60; i++) {
                List<Mutation> mutations = random.list(1, 60, () -> mutation(random));
                Commit commit = commit(store, i, mutations);
                long predicted = store.estimateBytes() + store.estimateGrowth(commit, 0);
                long before = store.head().revision();

                store.commit(commit, i);

                if (store.head().revision() - before == mutations.size()) {
                    assertThat(store.estimateBytes()).isEqualTo(predicted);
                    assertThat(store.estimateGrowth(commit, 0)).isZero();
                }
                if (random.below(10) == 0) {
                    store.trimBefore(i - random.below(3));
                }
                TopicStore fresh = TopicStore.restore(store.image(), changes -> {});
                assertThat(store.estimateBytes()).isEqualTo(fresh.estimateBytes());
                assertThat(store.estimateTrimmableBytes()).isEqualTo(fresh.estimateTrimmableBytes());
            }
        });
    }

    @Test
    void historyContinuesAcrossAnEpochAndItsTrimming() {
        TopicStore store = new TopicStore("topic", 1, Version.ABSENT, changes -> {});
        List<Mutation> full = Collections.nCopies(256, Mutation.add("key", 1));
        Version first = store.commit(commit(store, 1, full), 0).head();

        store.raiseEpoch(7);
        assertThat(store.head()).isEqualTo(first);
        Version second = store.commit(commit(store, 2, full), 0).head();

        assertThat(List.of(second.epoch(), second.revision())).containsExactly(7L, 512L);
        assertThat(HashChain.continues(
                        first,
                        ((History.Changes) store.history(first, 1)).changes().get(0)))
                .isTrue();
        Version third = store.commit(commit(store, 3, full), 0).head();
        for (TopicStore each : List.of(store, TopicStore.restore(store.image(), changes -> {}))) {
            assertThat(each.history(first, 1)).isEqualTo(new History.Gone(second, third));
            assertThat(each.history(second, 1)).isInstanceOf(History.Changes.class);
            assertThat(each.commit(Commit.of("topic", new RequestId(2, 1), first, List.of(), full), 0))
                    .isInstanceOf(CommitResult.TooOld.class);
        }
    }

    private static Mutation mutation(RandomValues random) {
        String key = "key" + random.below(random.of(3, 300));
        Payload payload = Payload.ofBytes(random.bytes(50));
        return switch (random.below(40)) {
            case 0 -> Mutation.delete(key);
            case 1 -> Mutation.putSequential(key, payload, LeaseRule.none());
            default -> Mutation.put(key, payload);
        };
    }

    private static Commit commit(TopicStore store, int sequence, List<Mutation> mutations) {
        return new Commit(
                "topic", new RequestId(1, sequence), store.head(), List.of(), mutations, Selection.none(), SHORT_LOG);
    }
}
