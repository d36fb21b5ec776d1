package io.distsync.admin;

import static io.distsync.internal.service.OwnerDeclarations.ownerOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Entry;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.error.RejectedException;
import io.distsync.internal.admin.EntrySearch;
import io.distsync.internal.admin.StoreAccess;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The kind {@code topics}: the size, the entries and the latest changes of every topic in the store.
 *
 * <p>An entry offers {@code edit} and {@code delete}, and a topic offers {@code remove}. The topics of recipes and of the library
 * show no values and offer no actions. Only the recipe knows which of its values are secret, and which changes keep its topics
 * consistent. This node cannot tell whether another node uses such a topic.
 */
public final class TopicInventory implements ResourceKind {

    private static final int MAX_VALUE_BYTES = 256 * 1024;
    private static final int EXCERPT_BYTES = 256;
    private static final int MAX_PROBLEMS = 10;

    private final SyncService service;
    private final StoreAccess store;
    private final Function<String, Optional<Topic<?>>> declared;

    private TopicInventory(SyncService service, Function<String, Optional<Topic<?>>> declared) {
        this.service = service;
        this.store = new StoreAccess(service);
        this.declared = declared;
    }

    /** Returns the kind. It validates edits against the types of the topics that the service has opened. */
    public static ResourceKind of(SyncService service) {
        return of(service, name -> Optional.empty());
    }

    /**
     * Returns the kind for an application that knows the types of topics before it opens them.
     *
     * @param declared returns the definition of a topic for its name
     */
    public static ResourceKind of(SyncService service, Function<String, Optional<Topic<?>>> declared) {
        return new TopicInventory(service, Objects.requireNonNull(declared, "declared"));
    }

    @Override
    public String name() {
        return "topics";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        TopicListing listing = store.listTopics(new TopicFilter("", query.filter()), query.cursor(), query.limit());
        List<Supplier<Optional<Resource>>> replies = store.forEach(
                listing.topics(),
                (admin, topic) ->
                        admin.describe(topic).handle((details, failure) -> () -> listed(topic, details, failure)));
        return new ResourcePage(
                replies.stream().flatMap(reply -> reply.get().stream()).toList(), listing.next());
    }

    /** One damaged topic must not hide the others. */
    private Optional<Resource> listed(String topic, Optional<TopicDetails> details, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RejectedException) {
            return Optional.of(Resource.builder(topic, TopicName.given(topic))
                    .problem("The store cannot read the topic: " + cause.getMessage())
                    .build());
        }
        if (cause != null) {
            throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
        }
        return details.map(each -> summary(topic, each).build());
    }

    private Resource.Builder summary(String topic, TopicDetails details) {
        return Resource.builder(topic, TopicName.given(topic))
                .detail("owner", ownerOf(topic).orElse(null))
                .detail("head", details.head().toString())
                .detail("entries", details.entries())
                .detail("bytes", details.bytes() < 0 ? null : details.bytes())
                .detail(
                        "retainedChanges",
                        details.head().revision() - details.oldest().revision())
                .detail(
                        "type",
                        definitionOf(topic)
                                .map(each -> each.type().getTypeName())
                                .orElse(null));
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return store.describe(Limits.checkTopic(id)).map(details -> describe(id, details, query));
    }

    private Resource describe(String topic, TopicDetails details, ResourceQuery query) {
        EntrySearch.Hits page =
                new EntrySearch(store, "", query.filter(), query.limit()).inTopic(topic, query.cursor());
        List<Entry> entries = page.hits().stream().map(EntrySearch.Hit::entry).toList();
        boolean isOwned = ownerOf(topic).isPresent();
        Resource.Builder resource = summary(topic, details)
                .detail(
                        "items",
                        entries.stream()
                                .map(entry -> item(entry, query.showValues() && !isOwned))
                                .toList())
                .detail("next", page.next())
                .detail("changes", LatestChanges.of(store, topic).orElse(null));
        if (!isOwned) {
            inspect(entries, rulesOf(topic), resource);
            resource.offer(TopicEditor.removal(details));
        }
        return resource.build();
    }

    private static void inspect(List<Entry> entries, ValueRules rules, Resource.Builder resource) {
        int problems = 0;
        for (Entry entry : entries) {
            byte[] bytes = bytesOf(entry);
            Optional<String> problem = bytes == null ? Optional.empty() : rules.problemOf(bytes);
            if (problem.isPresent() && problems++ < MAX_PROBLEMS) {
                resource.problem("This node cannot decode " + TopicEditor.nameOf(entry.key()) + ": " + problem.get());
            }
            if (bytes != null && rules.canCheck() && wholeText(bytes) != null) {
                resource.offer(TopicEditor.edit(entry, rules));
            }
            resource.offer(TopicEditor.deletion(entry));
        }
    }

    /** Only a whole value has the key {@code value}, so that no editor writes back an excerpt. */
    private static Map<String, Object> item(Entry entry, boolean showValue) {
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("key", entry.key());
        item.put("version", entry.version().toString());
        item.put("leased", entry.leaseId() != null);
        byte[] bytes = bytesOf(entry);
        if (bytes == null) {
            return item;
        }
        item.put("bytes", bytes.length);
        if (showValue) {
            String text = wholeText(bytes);
            if (text != null) {
                item.put("value", text);
            } else if (isText(bytes)) {
                item.put("excerpt", new String(bytes, 0, EXCERPT_BYTES, UTF_8));
            } else {
                item.put("binary", true);
                item.put("excerpt", HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, EXCERPT_BYTES)));
            }
        }
        return item;
    }

    /** Returns {@code null} for an object that only local mode can hold. */
    static byte @Nullable [] bytesOf(Entry entry) {
        try {
            return entry.payload().bytes();
        } catch (IllegalArgumentException notEncodable) {
            return null;
        }
    }

    private static @Nullable String wholeText(byte[] bytes) {
        return bytes.length <= MAX_VALUE_BYTES && isText(bytes) ? new String(bytes, UTF_8) : null;
    }

    private static boolean isText(byte[] bytes) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .chars()
                    .allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    @Override
    public List<String> argumentsOf(Action action) {
        return TopicEditor.argumentsOf(action.name());
    }

    @Override
    public void perform(Action action) {
        String topic = Limits.checkTopic(action.id());
        ownerOf(topic).ifPresent(owner -> {
            throw new RejectedException("topic '" + topic + "' cannot be changed or removed, because the prefix '"
                    + owner + "' belongs to a recipe; use the actions or the methods of that recipe");
        });
        TopicEditor editor = new TopicEditor(store, action);
        switch (action.name()) {
            case "edit" -> editor.edit(rulesOf(topic));
            case "delete" -> editor.delete();
            case "remove" -> editor.remove();
            default -> throw action.unknown();
        }
    }

    private Optional<Topic<?>> definitionOf(String topic) {
        return ownerOf(topic).isPresent()
                ? Optional.empty()
                : service.findTopic(topic).or(() -> declared.apply(topic));
    }

    private ValueRules rulesOf(String topic) {
        return new ValueRules(service.codec(), definitionOf(topic).orElse(null));
    }
}
