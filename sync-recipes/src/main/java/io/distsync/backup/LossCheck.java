package io.distsync.backup;

import io.distsync.backend.History;
import io.distsync.backend.TopicDetails;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Detects that the store has lost data during a backup. The topics that the backup has not read yet cannot show this, because a lost
 * topic looks like an idle one that the store has dropped. This class therefore remembers topics that the store never drops, and
 * checks at the end that each one still has its history. Not thread-safe.
 */
final class LossCheck {

    /** Beyond this number, every second witness is forgotten. */
    private static final int MAX_WITNESSES = 2_048;

    private static final int SAMPLES_PER_PAGE = 32;

    private record Witness(long number, String topic, Version head) {}

    private final List<Witness> witnesses = new ArrayList<>();
    private final List<Witness> samples = new ArrayList<>();
    private long candidates;
    private long stride = 1;

    /** Remembers a few topics of each page of the listing, so that the loss of a server also shows before its topics are copied. */
    void sample(StoreRequests store) {
        StoreRequests.Window window = store.new Window();
        store.forEachPage("", topics -> {
            for (int i = 0; i < topics.size(); i += 1 + topics.size() / SAMPLES_PER_PAGE) {
                String topic = topics.get(i);
                window.send(
                        () -> store.admin().describe(topic),
                        details -> details.filter(LossCheck::isPermanent)
                                .ifPresent(found -> samples.add(new Witness(0, topic, found.head()))));
            }
        });
        window.drain();
    }

    /** Remembers a topic that is about to be copied. */
    void remember(String topic, TopicDetails details) {
        if (!isPermanent(details)) {
            return;
        }
        if (witnesses.size() == MAX_WITNESSES) {
            stride *= 2;
            witnesses.removeIf(witness -> witness.number() % stride != 0);
        }
        if (candidates % stride == 0) {
            witnesses.add(new Witness(candidates, topic, details.head()));
        }
        candidates++;
    }

    private static boolean isPermanent(TopicDetails details) {
        return details.options().idleMillis() == Long.MAX_VALUE;
    }

    void requireNone(StoreRequests store) {
        StoreRequests.Window window = store.new Window();
        for (Witness witness :
                Stream.concat(samples.stream(), witnesses.stream()).toList()) {
            window.send(() -> isIntact(store, witness), intact -> {
                if (!intact) {
                    throw new NotAppliedException(
                            "the backup failed, because the store has lost data meanwhile: topic '"
                                    + witness.topic() + "' no longer has version " + witness.head()
                                    + "; unless the application has removed it, check the store, and keep the earlier backups");
                }
            });
        }
        window.drain();
    }

    private static CompletionStage<Boolean> isIntact(StoreRequests store, Witness witness) {
        Version head = witness.head();
        return store.admin().describe(witness.topic()).thenCompose(details -> {
            if (details.isEmpty() || head.revision() == 0) {
                return CompletableFuture.completedFuture(details.isPresent());
            }
            if (details.get().head().revision() <= head.revision()) {
                return CompletableFuture.completedFuture(
                        TopicCopy.isSamePosition(details.get().head(), head));
            }
            // A log that was trimmed beyond the head proves nothing.
            return store.backend()
                    .history(witness.topic(), head, 1)
                    .thenApply(log ->
                            !(log instanceof History.Gone gone) || gone.oldest().revision() > head.revision());
        });
    }
}
