package io.distsync.boot.autoconfigure;

import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the local backend of an application that has not set {@code sync.mode}, and warns at the first use of each kind of
 * topic. Each recipe is one kind, and all states and maps together are another.
 */
final class DefaultModeBackend extends ForwardingSyncBackend {

    private static final Logger log = LoggerFactory.getLogger(DefaultModeBackend.class);

    /** The library uses these topics by itself, or for a recipe whose main topic causes the warning. */
    private static final List<String> BOOKKEEPING =
            List.of("sync.", "held:", "queue-notices:", "projection:", "readmodel:");

    /** Counters are ordinary topics without an owner. */
    private static final String COUNTERS = "counter:";

    private final LogLimiter logLimiter = new LogLimiter();

    DefaultModeBackend(SyncBackend backend) {
        super(backend);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        if (Trait.COORDINATES_BY_WRITING.appliesTo(commit.topic())) {
            warnOnce(commit.topic());
        } else {
            used(commit.topic());
        }
        return super.commit(commit);
    }

    private void used(String topic) {
        for (String prefix : BOOKKEEPING) {
            if (topic.startsWith(prefix)) {
                return;
            }
        }
        warnOnce(topic);
    }

    private void warnOnce(String topic) {
        if (logLimiter.isFirst(LogEvent.MODE_NOT_SET, kindOf(topic))) {
            LogEvent.MODE_NOT_SET
                    .on(log)
                    .log(
                            "'{}' exists only in this process, because sync.mode is not set. Each instance of the"
                                    + " application has its own states, counters, events, locks and leaders, and loses"
                                    + " them when it stops. Set sync.mode to jdbc, redis, kafka or raft, or to local"
                                    + " if this is intended",
                            topic);
        }
    }

    private static String kindOf(String topic) {
        return topic.startsWith(COUNTERS)
                ? COUNTERS
                : TopicOwner.of(topic).map(TopicOwner::prefix).orElse("");
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        used(topic);
        return super.read(topic, selection);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        used(topic);
        return super.follow(topic, after, scope, listener);
    }
}
