package io.distsync.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.SyncService;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.internal.format.Binary;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.Receipt;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.FailureText;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.node.NodeEntry;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest exception of each projection and event handler of one event store, for the inventory of any node.
 *
 * <p>A message may quote its event, so it is not part of the {@link ProjectionRecord}. This topic logs only keys, backups omit it,
 * its entries expire, and an erasure deletes those of its stream.
 */
record FailureCauses(SyncService service, String eventStore) {

    private static final Logger log = LoggerFactory.getLogger(FailureCauses.class);

    private static final String TOPIC = NodeEntry.TOPIC + ".causes";
    private static final TopicOptions OPTIONS = TopicOptions.defaults()
            .withLogPayloads(false)
            .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS));
    private static final LeaseRule LIFETIME = LeaseRule.set("cause", Duration.ofDays(7));
    private static final int MAX_LENGTH = 1_000;

    /**
     * A stored cause.
     *
     * @param stream the stream of the failed event, or an empty string for an outage of the read model
     * @param subject the words with which the problem of the projection names this failure
     */
    record Cause(String stream, String subject, String text) {

        byte[] encode() {
            return Binary.encode(out -> {
                out.writeText(stream);
                out.writeText(subject);
                out.writeText(text);
            });
        }

        static Cause decode(Entry entry) {
            return Binary.decode(
                    TOPIC, entry.payload().bytes(), in -> new Cause(in.readText(), in.readText(), in.readText()));
        }
    }

    static FailureCauses of(EventLog<?> events) {
        return new FailureCauses(events.service(), events.name());
    }

    /**
     * Stores the cause of a failure, if the store is available.
     *
     * @param event the failed event, or {@code null} for an outage of the read model
     */
    static void report(ProjectionDefinition<?> definition, @Nullable StoredEvent event, Throwable failure) {
        FailureCauses causes = of(definition.events());
        String key = causes.keyOf(definition.key());
        try {
            String text = FailureText.of(failure, MAX_LENGTH);
            Cause cause = event == null
                    ? new Cause("", ReadModel.problemOf(failure), text)
                    : new Cause(event.stream(), event.toString(), text);
            causes.commit(Mutation.put(key, Payload.ofBytes(cause.encode()), LIFETIME));
            if (event != null && !isUnchanged(event, definition.events())) {
                causes.commit(Mutation.delete(key)); // An erasure has overtaken the attempt.
            }
        } catch (RuntimeException e) {
            log.debug("Failed to store the cause of a failure of projection {}", definition, e);
        }
    }

    private static boolean isUnchanged(StoredEvent event, EventLog<?> events) {
        return new Receipt(event.number(), 1)
                .read(events.map(), event.stream()).stream()
                        .anyMatch(stored -> Arrays.equals(stored.encoded(), event.encoded()));
    }

    Optional<Cause> find(String projectionKey) {
        return read(Selection.keys(keyOf(projectionKey))).entries().stream()
                .findAny()
                .map(Cause::decode);
    }

    /** Runs an erasure, and then deletes the causes that may quote the stream. */
    boolean erasing(String stream, BooleanSupplier erasure) {
        boolean erased = erasure.getAsBoolean();
        try {
            String after = null;
            Page page;
            do {
                page = read(new Selection.Range(hash(eventStore), after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
                for (Entry entry : page.entries()) {
                    after = entry.key();
                    if (List.of(stream, "").contains(Cause.decode(entry).stream())) {
                        commit(Mutation.delete(entry.key()));
                    }
                }
            } while (page.more());
        } catch (NotAppliedException e) {
            throw new OutcomeUnknownException(
                    "the message of a failed projection may still quote stream '" + Text.quote(stream)
                            + "'; repeat the call",
                    e);
        }
        return erased;
    }

    private Page read(Selection selection) {
        return new StoreAccess(service).await(service.backend().read(TOPIC, selection));
    }

    private void commit(Mutation mutation) {
        new StoreAccess(service).commit(TOPIC, read(Selection.none()).head(), OPTIONS, List.of(), List.of(mutation));
    }

    private String keyOf(String projectionKey) {
        return hash(eventStore) + "/" + hash(projectionKey);
    }

    /** Two names together may exceed the length of a key. */
    private static String hash(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString();
    }
}
