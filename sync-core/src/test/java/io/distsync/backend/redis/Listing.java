package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;

import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.redis.internal.connection.Stages;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A listing of all topics that a test can interrupt between two pages. */
final class Listing {

    private static final int PAGE = 20;

    final Set<String> topics = new HashSet<>();

    private final SyncBackend backend;
    private @Nullable String cursor;

    Listing(SyncBackend backend) {
        this.backend = backend;
    }

    /** Creates topics and returns their names. */
    static List<String> createTopics(SyncBackend backend, int count) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> "t" + i).toList();
        answer(Stages.all(names, name -> backend.commit(firstCommit(name))));
        return names;
    }

    static Commit firstCommit(String topic) {
        return Commit.of(topic, new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
    }

    /** Reads pages until the listing has at least this many topics, or ends. */
    Listing readAtLeast(int count) {
        do {
            TopicListing page = answer(backend.admin().orElseThrow().listTopics(TopicFilter.ALL, cursor, PAGE));
            topics.addAll(page.topics());
            cursor = page.next();
        } while (cursor != null && topics.size() < count);
        return this;
    }

    Set<String> readRest() {
        return readAtLeast(Integer.MAX_VALUE).topics;
    }
}
