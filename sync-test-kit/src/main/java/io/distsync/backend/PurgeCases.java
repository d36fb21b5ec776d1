package io.distsync.backend;

import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.PURGE;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** {@link StoreAdmin#purge}. */
@Needs({ADMIN, PURGE})
abstract class PurgeCases {

    private static final Duration IDLE = Duration.ofMinutes(10);

    @BeforeEach
    void requirePurges(TopicUnderTest topic, AdminUnderTest admin) {
        assumeTrue(
                AdminUnderTest.isBuiltIn(topic.client())
                        || catchThrowable(() -> admin.purge(topic, Version.ABSENT, IDLE)) == null,
                "the backend cannot purge");
    }

    @Test
    @DisplayName("B83: a purge keeps only the last deletions, so a subscriber can continue before them")
    void onlyTheLastDeletionsRemain(TopicUnderTest topic, AdminUnderTest admin) {
        topic.put("a", "1");
        Version written = topic.put("a", "2");
        Version head = topic.delete("a");

        assertThat(admin.purge(topic, head, IDLE)).isTrue();
        assertThat(admin.purge(topic, head, IDLE)).as("a retry").isTrue();

        assertThat(topic.oldest()).isEqualTo(written);
        Version next = topic.put("a", "3");
        assertThat(topic.log(written)).extracting(Change::version).containsExactly(head, next);
    }

    @Test
    @DisplayName("B83: a purge discards the last commit if it has a value")
    void lastCommitWithAValueIsDiscarded(TopicUnderTest topic, AdminUnderTest admin) {
        Version head = topic.apply(put("a"), Mutation.delete("a"));

        assertThat(admin.purge(topic, head, IDLE)).isTrue();

        assertThat(topic.oldest()).isEqualTo(head);
        assertThat(topic.put("a", "1")).isGreaterThan(head);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B83: a purge has no effect on a topic with an entry, with another head or without a change")
    void otherTopicsAreUntouched(StoreUnderTest store, AdminUnderTest admin) {
        TopicUnderTest state = store.topic("state");
        TopicUnderTest map = store.topic("map");
        TopicUnderTest moved = store.topic("moved");
        TopicUnderTest absent = store.topic("absent");
        Version earlier = moved.put("a", "1");
        moved.delete("a");

        assertThat(admin.purge(state, state.put("", "1"), IDLE)).isFalse();
        assertThat(admin.purge(map, map.put("a", "1"), IDLE)).isFalse();
        assertThat(admin.purge(moved, earlier, IDLE)).isFalse();
        assertThat(admin.purge(absent, earlier, IDLE)).isFalse();

        store.advancePastIdle(IDLE);
        assertThat(List.of(state, map, moved))
                .extracting(topic -> topic.log(Version.ABSENT).size())
                .containsExactly(1, 1, 2);
        assertThat(absent.head()).isEqualTo(Version.ABSENT);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B83: a purged topic is dropped, applies no commit twice, and returns with newer versions")
    void purgedTopicIsDropped(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        topic.put("a", "1");
        Commit unanswered = topic.request(List.of(), Mutation.add("a", 1));
        topic.committed(unanswered);
        Version head = topic.delete("a");

        admin.purge(topic, head, IDLE);

        assertThat(topic.send(unanswered)).isInstanceOf(CommitResult.TooOld.class);
        store.advancePastIdle(IDLE);
        assertThat(admin.find(topic)).isEmpty();
        assertThat(topic.send(unanswered)).isInstanceOf(CommitResult.TooOld.class);
        assertThat(topic.put("a", "1")).isGreaterThan(head);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B83: a fence or a later commit keeps a purged topic")
    void fenceAndLaterCommitOutlastTheIdleTime(StoreUnderTest store, AdminUnderTest admin) {
        TopicUnderTest fenced = store.topic("fenced");
        TopicUnderTest written = store.topic("written");
        fenced.committed(List.of(Check.fence("lock", new Version(1, 2, 0))), put(""));
        written.put("", "old");
        assertThat(admin.purge(fenced, fenced.delete(""), IDLE)).isTrue();
        assertThat(admin.purge(written, written.delete(""), IDLE)).isTrue();
        written.put("", "new");

        store.advancePastIdle(IDLE);

        fenced.conflict(List.of(Check.fence("lock", new Version(1, 1, 0))), put(""));
        assertThat(written.text("")).isEqualTo("new");
    }
}
