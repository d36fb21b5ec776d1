package io.distsync.admin.internal;

import static io.distsync.internal.service.OwnerDeclarations.ownerOf;

import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.recipe.inventory.EntrySearch;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.inventory.StoredValues;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kind {@code topics}: the size, the entries and the logged changes of every topic in the store.
 *
 * <p>An entry offers {@code edit}, {@code delete}, {@code revert} and {@code force-revert}. A topic offers {@code remove}. A map also offers
 * {@code create}, and an absent state {@code set}. The topics of recipes and of the library
 * show no values and offer no actions. Only the recipe knows which of its values are secret, and which changes keep its topics
 * consistent. This node cannot tell whether another node uses such a topic.
 */
public final class TopicInventory implements ResourceKind {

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
        List<Resource> resources = new ArrayList<>(summaries(listing.topics()));
        if (listing.next() == null) {
            summaries(followedHere(query)).stream()
                    .filter(each -> !each.details().containsKey("head")
                            && each.problems().isEmpty())
                    .forEach(resources::add);
        }
        return new ResourcePage(resources, listing.next());
    }

    /** Returns the topics that this node reads or that the filter names, although nobody may have written them. */
    private List<String> followedHere(ResourceQuery query) {
        Stream<String> unwritten = service.status().topics().stream()
                .filter(topic -> topic.isFollowed() || !topic.listeners().isEmpty())
                .filter(topic -> Objects.requireNonNullElse(topic.position(), topic.version())
                                .revision()
                        == 0)
                .map(SyncStatus.TopicStatus::name);
        return Stream.concat(Stream.of(query.filter()), unwritten)
                .filter(name -> name.contains(query.filter())
                        && Limits.isTopic(name)
                        && definitionOf(name).isPresent())
                .distinct()
                .limit(query.limit())
                .toList();
    }

    private List<Resource> summaries(List<String> topics) {
        List<Supplier<Optional<Resource>>> replies = store.forEach(
                topics,
                (admin, topic) ->
                        admin.describe(topic).handle((details, failure) -> () -> listed(topic, details, failure)));
        return replies.stream().flatMap(reply -> reply.get().stream()).toList();
    }

    /** One damaged topic must not hide the others. */
    private Optional<Resource> listed(String topic, Optional<TopicDetails> details, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.unwrap(failure);
        if (cause instanceof RejectedException) {
            return Optional.of(Resource.builder(topic, TopicName.given(topic))
                    .problem("The store cannot read the topic: " + cause.getMessage())
                    .build());
        }
        if (cause != null) {
            throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
        }
        return details.map(each -> summary(topic, each))
                .or(() -> unwritten(topic))
                .map(Resource.Builder::build);
    }

    /** Describes a topic that only the application knows. */
    private Optional<Resource.Builder> unwritten(String topic) {
        return definitionOf(topic)
                .map(definition -> Resource.builder(topic, TopicName.given(topic))
                        .detail("entries", 0L)
                        .detail("type", definition.type().getTypeName()));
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
        String cursor = query.cursor();
        return store.describe(Limits.checkTopic(id))
                .map(details -> cursor != null && LogReader.isCursor(cursor)
                        ? describeOlder(id, details, cursor, query)
                        : describe(id, details, query))
                .or(() -> unwritten(id).map(resource -> {
                    offerCreation(0, List.of(), rulesOf(id), query, resource);
                    return resource.detail("items", List.of()).build();
                }));
    }

    private Resource describe(String topic, TopicDetails details, ResourceQuery query) {
        EntrySearch.Hits page =
                new EntrySearch(store, "", query.filter(), query.limit()).inTopic(topic, query.cursor());
        List<Entry> entries = page.hits().stream().map(EntrySearch.Hit::entry).toList();
        boolean isOwned = ownerOf(topic).isPresent();
        Optional<LogReader.LogPage> log =
                new LogReader(store, topic, details).latest(isOwned || query.cursor() != null ? "" : query.filter());
        Resource.Builder resource =
                contents(topic, details, entries, log, query).detail("next", page.next());
        if (!isOwned) {
            ValueRules rules = rulesOf(topic);
            inspect(entries, rules, resource);
            log.ifPresent(latest -> offerReversals(latest.changes(), newestVersions(latest.changes()), resource));
            offerCreation(details.entries(), sampleKeys(topic, details), rules, query, resource);
            resource.offer(TopicEditor.removal(details));
        }
        return resource.build();
    }

    /** The items are the present entries of the changed keys, so the operator sees what a reversal replaces. */
    private Resource describeOlder(String topic, TopicDetails details, String cursor, ResourceQuery query) {
        boolean isOwned = ownerOf(topic).isPresent();
        LogReader.LogPage log =
                new LogReader(store, topic, details).older(cursor, isOwned ? "" : query.filter(), query.limit());
        Collection<Entry> entries = store.peekAll(
                        topic, log.changes().stream().map(Change::key).toList())
                .values();
        Resource.Builder resource = contents(topic, details, entries, Optional.of(log), query);
        if (!isOwned) {
            offerReversals(
                    log.changes(), entries.stream().collect(Collectors.toMap(Entry::key, Entry::version)), resource);
        }
        return resource.build();
    }

    private Resource.Builder contents(
            String topic,
            TopicDetails details,
            Collection<Entry> entries,
            Optional<LogReader.LogPage> log,
            ResourceQuery query) {
        boolean showValues = query.showValues() && ownerOf(topic).isEmpty();
        Resource.Builder resource = summary(topic, details)
                .detail(
                        "items",
                        entries.stream()
                                .map(entry -> StoredValues.describe(entry, showValues))
                                .toList());
        log.ifPresent(page -> resource.detail(
                        "changes",
                        page.changes().stream()
                                .map(change -> StoredValues.describe(change, showValues))
                                .toList())
                .detail("olderChanges", page.older()));
        return resource;
    }

    private static void inspect(List<Entry> entries, ValueRules rules, Resource.Builder resource) {
        int problems = 0;
        for (Entry entry : entries) {
            byte[] bytes = StoredValues.bytesOf(entry.payload());
            Optional<String> problem = bytes == null ? Optional.empty() : rules.problemOf(bytes);
            if (problem.isPresent() && problems++ < MAX_PROBLEMS) {
                resource.problem("This node cannot decode " + TopicEditor.nameOf(entry.key()) + ": " + problem.get());
            }
            if (rules.canCheck() && StoredValues.editableText(bytes) != null) {
                resource.offer(TopicEditor.edit(entry, rules));
            }
            resource.offer(TopicEditor.deletion(entry));
        }
    }

    private static Map<String, Version> newestVersions(List<Change> newestFirst) {
        Map<String, Version> newest = new HashMap<>();
        newestFirst.forEach(
                change -> newest.putIfAbsent(change.key(), change.isTombstone() ? Version.ABSENT : change.version()));
        return newest;
    }

    /** Offers to revert each key that has a logged value besides its present one. */
    private static void offerReversals(List<Change> changes, Map<String, Version> present, Resource.Builder resource) {
        changes.stream()
                .filter(change -> !change.version().equals(present.get(change.key())))
                .filter(change -> StoredValues.bytesOf(change.payload()) != null)
                .map(Change::key)
                .distinct()
                .forEach(key -> resource.offer(TopicEditor.reversal(key, present.getOrDefault(key, Version.ABSENT)))
                        .offer(TopicEditor.forcedReversal(key)));
    }

    /** Returns the last key, or else the keys of the latest changes. The key of a state is empty, so it comes first. */
    private List<String> sampleKeys(String topic, TopicDetails details) {
        if (details.entries() > 0) {
            return store.peek(topic, Selection.last("", 1)).entries().stream()
                    .map(Entry::key)
                    .toList();
        }
        return new LogReader(store, topic, details)
                .latest("").stream()
                        .flatMap(log -> log.changes().stream())
                        .map(Change::key)
                        .toList();
    }

    /** Only its keys say whether a topic is a state or a map, so a topic that has never had one offers both. */
    private static void offerCreation(
            long entries, List<String> keys, ValueRules rules, ResourceQuery query, Resource.Builder resource) {
        if (!rules.canCheck()) {
            return;
        }
        if (entries == 0 && (keys.isEmpty() || keys.contains(""))) {
            resource.offer(TopicEditor.firstState(rules));
        }
        if (keys.isEmpty() || !keys.stream().allMatch(String::isEmpty)) {
            resource.offer(TopicEditor.creation(rules));
        }
        resource.detail("initialValue", query.showValues() ? StoredValues.editableText(rules.initial()) : null);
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
            case "create", "set" -> editor.create(rulesOf(topic));
            case "revert" -> editor.revert(rulesOf(topic));
            case "force-revert" -> editor.forceRevert(rulesOf(topic));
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
        return new ValueRules(
                service.codec(),
                definitionOf(topic).orElse(null),
                service.backend().info().maxPayloadBytes());
    }
}
