package io.distsync.backend;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Blocking shortcuts for the {@link StoreAdmin} of one client. */
record AdminUnderTest(StoreAdmin async) {

    private static final Pattern BUILT_IN = Pattern.compile("io\\.distsync\\.backend\\.(local|redis|kafka|raft|jdbc)");

    static AdminUnderTest of(SyncBackend client) {
        return new AdminUnderTest(client.admin().orElseThrow(() -> new AssertionError("admin() is empty")));
    }

    /** Returns whether the cases that take this type as a parameter are skipped. The backends of distsync never skip them. */
    static boolean isLacking(SyncBackend client) {
        return client.admin().isEmpty() && !isBuiltIn(client);
    }

    static boolean isBuiltIn(SyncBackend client) {
        return BUILT_IN.matcher(client.unwrap().getClass().getPackageName()).matches();
    }

    /** Reads all pages. */
    Set<String> topics(TopicFilter filter) {
        Set<String> topics = new TreeSet<>();
        String cursor = null;
        do {
            TopicListing page = answer(async.listTopics(filter, cursor, Limits.MAX_PAGE));
            topics.addAll(page.topics());
            cursor = page.next();
        } while (cursor != null);
        return topics;
    }

    boolean lists(TopicUnderTest topic) {
        return topics(TopicFilter.prefix(topic.name())).contains(topic.name());
    }

    Optional<TopicDetails> find(TopicUnderTest topic) {
        return answer(async.describe(topic.name()));
    }

    TopicDetails describe(TopicUnderTest topic) {
        return find(topic).orElseThrow(() -> new AssertionError("describe does not find " + topic.name()));
    }

    Page peek(TopicUnderTest topic, Selection selection, int maxBytes) {
        return answer(async.peek(topic.name(), selection, maxBytes));
    }

    TimedPage peekTimed(TopicUnderTest topic, Selection selection) {
        return answer(async.peekTimed(topic.name(), selection, Integer.MAX_VALUE));
    }

    /** Reads all pages. */
    Map<String, Version> fences(TopicUnderTest topic, int limit) {
        Map<String, Version> tokens = new HashMap<>();
        String cursor = null;
        do {
            FenceListing page = answer(async.listFences(topic.name(), cursor, limit));
            tokens.putAll(page.tokens());
            cursor = page.next();
        } while (cursor != null);
        return tokens;
    }

    boolean load(TopicPart part) {
        return answer(async.load(part));
    }

    /** Loads parts that the store must apply. */
    void loadAll(List<TopicPart> parts) {
        for (TopicPart part : parts) {
            assertThat(load(part)).as("part %s is applied", part.index()).isTrue();
        }
    }

    void raiseEpoch(long minimum) {
        answer(async.raiseEpoch(minimum));
    }

    long epochFloor() {
        return answer(async.readEpochFloor());
    }

    boolean purge(TopicUnderTest topic, Version head, Duration idle) {
        return answer(async.purge(topic.name(), head, idle.toMillis()));
    }
}
