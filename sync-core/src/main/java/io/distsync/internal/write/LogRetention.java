package io.distsync.internal.write;

import io.distsync.Topic;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.backend.HeldForm;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.value.Weight;
import io.distsync.version.Limits;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the log of a topic with large values, unless the application has set a retention. A moving mean of samples decides.
 * Only steps use this class.
 */
final class LogRetention {

    private static final int LARGE_BYTES = 32_000;

    /** The log stays short down to this mean, so that mixed sizes cannot make the choice flap. */
    private static final int SMALL_BYTES = 2_000;

    /** A sample counts at most this much, so that a single write cannot decide. */
    private static final int MAX_SAMPLE_BYTES = 8 * LARGE_BYTES;

    private static final int SAMPLES = 16;
    private static final int MAX_REMEMBERED_TOPICS = 1_000;

    private final TopicOptions declared;
    private final boolean adapts;
    private final String name;
    private final Map<String, Long> largeMeans;
    private TopicOptions options;
    private long meanBytes;
    private int untilSample;

    LogRetention(TopicClient<?> client) {
        Topic<?> topic = client.format().topic();
        declared = topic.options();
        adapts = declared.logPayloads()
                && !topic.hasOwnRetention()
                && client.context().settings().retention() == null;
        options = declared;
        name = topic.name();
        largeMeans = client.context().largeMeans();
        meanBytes = largeMeans.getOrDefault(name, 0L);
    }

    /** Returns the options for a commit of these mutations. */
    TopicOptions optionsFor(List<Mutation> mutations) {
        for (int i = 0; adapts && i < mutations.size(); i++) {
            if (--untilSample < 0) {
                sample(mutations.get(i).payload());
            }
        }
        return options;
    }

    /** Weighing an object of local mode takes time, so small values are sampled rarely. Prime periods follow no rhythm of the writes. */
    private void sample(@Nullable Payload payload) {
        int bytes =
                payload == null ? 0 : payload.knownSize() > 0 ? payload.knownSize() : Weight.of(HeldForm.of(payload));
        meanBytes += (Math.min(bytes, MAX_SAMPLE_BYTES) - meanBytes) / SAMPLES;
        untilSample = (meanBytes < SMALL_BYTES ? 31 : 7) - 1;
        if (meanBytes > LARGE_BYTES && options.equals(declared)) {
            options = declared.withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS));
        } else if (meanBytes < SMALL_BYTES) {
            options = declared;
        }
        if (largeMeans.size() >= MAX_REMEMBERED_TOPICS) {
            largeMeans.clear();
        }
        largeMeans.compute(name, (same, earlier) -> meanBytes < SMALL_BYTES ? null : meanBytes);
    }
}
