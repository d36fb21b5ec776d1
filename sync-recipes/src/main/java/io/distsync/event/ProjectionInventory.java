package io.distsync.event;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.Entry;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.read.Lag;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.EntrySearch;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.node.NodeInventory;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kind {@code projections}, for the projections and event handlers of all event stores. An id is {@code KEY@STORE}, with the
 * key of the {@link ProjectionRecord}. The owner of a shared read model reports its progress every 100 ms.
 */
final class ProjectionInventory implements ResourceKind, StoredNode.Contributor {

    private static final String PREFIX = ProjectionRegistry.OWNER.prefix();

    private final SyncService service;
    private final StoreAccess store;
    private final ResourceKind elections;
    private final Supplier<Stream<Projection>> local;

    /** @param local the projections that this node defines, including those behind event handlers */
    ProjectionInventory(SyncService service, ResourceKind elections, Supplier<Stream<Projection>> local) {
        this.service = service;
        this.store = new StoreAccess(service);
        this.elections = elections;
        this.local = local;
    }

    /**
     * A projection or an event handler.
     *
     * @param topic the topic of its record
     * @param own its definition on this node, if there is one
     */
    private record Subject(
            String topic, String key, @Nullable Projection own) {

        String id() {
            return key + "@" + topic.substring(PREFIX.length());
        }

        String storeName() {
            return own != null
                    ? own.definition().events().name()
                    : TopicName.given(topic).substring(PREFIX.length());
        }

        /** Returns whether the topic reveals the whole name of the event store, which a very long name prevents. */
        boolean isNamed() {
            return ProjectionRegistry.OWNER.topicName(storeName()).equals(topic);
        }

        boolean isHandler() {
            return ProjectionDefinition.isHandlerKey(key);
        }

        /** A read model in memory reports its progress only to its own node. */
        ProjectionRecord withReport(ProjectionRecord stored) {
            return own == null || own.definition().model().isShared()
                    ? stored
                    : stored.with(own.knownRecord().report());
        }

        @Nullable
        String stallProblem() {
            return own == null ? null : own.stallProblem();
        }

        int version(ProjectionRecord stored) {
            return own == null ? stored.serving() : own.definition().version();
        }
    }

    @Override
    public String name() {
        return "projections";
    }

    /** Publishes what the stored records lack: the stalls, and the failures of read models in memory. */
    @Override
    public StoredNode addTo(StoredNode node) {
        Map<String, String> problems = new TreeMap<>();
        local.get()
                .forEach(own -> Optional.ofNullable(
                                own.definition().model().isShared()
                                        ? null
                                        : own.knownRecord().problem())
                        .or(() -> Optional.ofNullable(own.stallProblem()))
                        .ifPresent(problem -> problems.put(new Subject(topicOf(own), own.key(), own).id(), problem)));
        return node.withProblems(name(), problems);
    }

    private Map<String, String> reportedProblems() {
        return new NodeInventory(service).problemsOf(name());
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        Set<String> known = local.get().map(ProjectionInventory::topicOf).collect(Collectors.toSet());
        EntrySearch.Hits page =
                new EntrySearch(store, "", query.filter(), query.limit()).inTopics(PREFIX, known, query.cursor());
        PayloadFormat<ProjectionRecord> format = format();
        Map<String, String> reported = page.hits().isEmpty() ? Map.of() : reportedProblems();
        return new ResourcePage(
                page.hits().stream()
                        .map(hit -> describe(
                                subject(hit.topic(), hit.entry().key()),
                                hit.entry().payload().value(format),
                                reported,
                                query))
                        .toList(),
                page.next());
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        Subject subject = subject(id);
        return entryOf(subject)
                .map(entry -> describe(subject, entry.payload().value(format()), reportedProblems(), query));
    }

    private PayloadFormat<ProjectionRecord> format() {
        return service.codec().format(ProjectionRecord.class);
    }

    private Optional<Entry> entryOf(Subject subject) {
        return store.peek(subject.topic(), Selection.keys(subject.key())).entries().stream()
                .findAny();
    }

    private Subject subject(String id) {
        int separator = id.lastIndexOf('@');
        if (separator < 0) {
            throw new IllegalArgumentException(
                    "the id of a projection must be NAME@STORE, but is '" + Text.quote(id) + "'");
        }
        return subject(
                Limits.checkTopic(PREFIX + id.substring(separator + 1)), Limits.checkKey(id.substring(0, separator)));
    }

    private Subject subject(String topic, String key) {
        return new Subject(
                topic,
                key,
                local.get()
                        .filter(each -> each.key().equals(key) && topicOf(each).equals(topic))
                        .findAny()
                        .orElse(null));
    }

    private static String topicOf(Projection projection) {
        return ProjectionRegistry.OWNER.topicName(
                projection.definition().events().name());
    }

    private Resource describe(
            Subject subject, ProjectionRecord stored, Map<String, String> reported, ResourceQuery query) {
        String elsewhere = stored.commands().stopped() ? null : reported.get(subject.id());
        boolean stalled = subject.stallProblem() != null || (elsewhere != null && !stored.lacksCheckpoint());
        ProjectionRecord record = subject.withReport(stored);
        Progress active = record.report().active();
        boolean hasOwners = !stored.lacksCheckpoint() && subject.isNamed();
        String owner = subject.isNamed() ? ownerOf(elections, subject.storeName(), subject.key()) : null;
        boolean abandoned = hasOwners && owner == null && !record.commands().stopped();
        Resource.Builder resource = Resource.builder(subject.id(), ProjectionDefinition.nameOf(subject.key()))
                .detail("type", subject.isHandler() ? "handler" : "projection")
                .detail("store", subject.storeName())
                .detail("state", stateOf(record, stalled, abandoned, owner != null || subject.own() != null))
                .detail("owner", owner)
                .detail("version", record.serving());
        if (!record.lacksCheckpoint()) {
            resource.detail("generation", active.generation())
                    .detail("checkpoint", active.position().toString())
                    .detail("parked", active.parked().size())
                    .detail("skipped", active.skipped());
            addLag(subject, active, resource::detail);
        }
        if (subject.own() != null) {
            resource.detail(
                    "secondsWithoutProgress",
                    subject.own().timeWithoutProgress().toSeconds());
        }
        resource.detail("rebuild", record.rebuild() == null ? null : rebuild(subject, record.rebuild()));
        List<String> problems = problems(subject, record, abandoned, elsewhere);
        problems.forEach(resource::problem);
        if (query.showValues() && !problems.isEmpty()) {
            causeOf(subject, problems, active).ifPresent(resource::problem);
        }
        boolean trimmed = isTrimmed(subject);
        for (ProjectionCommand command : ProjectionCommand.values()) {
            command.offer(record, subject.isHandler(), trimmed).ifPresent(resource::offer);
        }
        return resource.build();
    }

    /** The state is unknown if the read model is in the memory of other nodes. */
    private static String stateOf(ProjectionRecord record, boolean stalled, boolean abandoned, boolean observable) {
        ProjectionStatus.State state = abandoned ? ProjectionStatus.State.WAITING : record.state();
        if (state == ProjectionStatus.State.RUNNING && stalled) {
            return "STALLED";
        }
        return state == ProjectionStatus.State.WAITING && record.lacksCheckpoint() && !observable
                ? "UNKNOWN"
                : state.name();
    }

    /** The stored cause may belong to a failure that is over. */
    private Optional<String> causeOf(Subject subject, List<String> problems, Progress active) {
        return new FailureCauses(service, subject.storeName())
                .find(subject.key())
                .filter(cause -> Stream.concat(
                                problems.stream(), active.parked().stream().map(Progress::name))
                        .anyMatch(text -> text.contains(cause.subject())))
                .map(cause -> "The cause" + (cause.stream().isEmpty() ? "" : " for " + cause.subject()) + ": "
                        + cause.text());
    }

    private static List<String> problems(
            Subject subject, ProjectionRecord record, boolean abandoned, @Nullable String elsewhere) {
        List<String> problems = new ArrayList<>();
        String problem = record.problemFor(subject.version(record));
        if (problem == null
                && subject.own() != null
                && record.excludes(subject.own().definition().model().identity())) {
            problem = subject.own().status().problem();
        }
        if (problem == null && !abandoned) {
            problem = subject.stallProblem();
        }
        if (problem != null) {
            problems.add("It cannot continue: " + problem + ".");
        } else if (elsewhere != null && !abandoned) {
            problems.add("A problem is reported " + elsewhere + ".");
        }
        if (abandoned) {
            problems.add("No node runs it, and its checkpoint prevents the trimming of later events.");
        }
        List<ProjectionStatus.FailedEvent> parked = record.report().active().parked();
        if (!parked.isEmpty()) {
            problems.add("It has parked events. The first is " + Progress.name(parked.get(0)) + ".");
        }
        return problems;
    }

    private Map<String, Object> rebuild(Subject subject, Progress progress) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("generation", progress.generation());
        addLag(subject, progress, details::put);
        return details;
    }

    /** A checkpoint that is gone has no distance to the end. */
    private void addLag(Subject subject, Progress progress, BiConsumer<String, Object> details) {
        if (subject.isNamed() && !progress.gone()) {
            Lag lag = Lag.behind(progress.position(), store, EventLog.OWNER.topicName(subject.storeName()));
            details.accept("lagEvents", lag.events());
            details.accept("lagIsLowerBound", !lag.exact());
        }
    }

    /** Reads the name of the node that runs the projection or the handler with the given key. */
    static @Nullable String ownerOf(ResourceKind elections, String store, String key) {
        for (String election : ProjectionDefinition.elections(store, key)) {
            Object leader = elections
                    .find(election, ResourceQuery.defaults().withLimit(1))
                    .map(found -> found.details().get("leader"))
                    .orElse(null);
            if (leader instanceof Map<?, ?> details) {
                return String.valueOf(details.get("owner"));
            }
        }
        return null;
    }

    /** If this check misses a trim, the owner fails the rebuild and replaces nothing. */
    private boolean isTrimmed(Subject subject) {
        return !subject.isHandler()
                && !store.peek(EventLog.OWNER.topicName(subject.storeName()), Selection.keys(Keys.TRIMMED))
                        .entries()
                        .isEmpty();
    }

    @Override
    public void perform(Action action) {
        ProjectionCommand command = Stream.of(ProjectionCommand.values())
                .filter(each -> each.verb().equals(action.name()))
                .findAny()
                .orElseThrow(action::unknown);
        Subject subject = subject(action.id());
        if (entryOf(subject).isEmpty()) {
            throw new StaleActionException(action, "the store has no such projection or handler");
        }
        boolean trimmed = isTrimmed(subject);
        store.requireRoom(subject.topic());
        try (SyncMap<ProjectionRecord> records = service.map(ProjectionRegistry.topic(subject.topic()))) {
            records.update(subject.key(), stored -> {
                ProjectionRecord seen = subject.withReport(stored);
                if (!ProjectionCommand.tokenOf(stored).equals(action.expected())) {
                    throw new StaleActionException(action, "another command has changed it");
                }
                if (command.offer(seen, subject.isHandler(), trimmed)
                        .filter(offer -> offer.target().equals(action.target()))
                        .isEmpty()) {
                    throw new StaleActionException(action, "its present state does not offer this action");
                }
                return command.apply(stored, seen, subject.version(stored));
            });
        }
    }
}
