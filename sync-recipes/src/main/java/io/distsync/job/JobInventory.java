package io.distsync.job;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.Entry;
import io.distsync.backend.Selection;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.EntrySearch;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.node.NodeInventory;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.internal.text.TopicName;
import io.distsync.job.SlotWriter.Context;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kind {@code jobs}, for all namespaces. The id of a job is {@code NAME@NAMESPACE}.
 *
 * <p>An action is bound to the version of the job's definition. Each action changes that entry, so none can be repeated by
 * mistake. A run does not change it, so even a job that runs every second can be paused.
 */
final class JobInventory implements ResourceKind, StoredNode.Contributor {

    private static final int MAX_RUNS = 100;

    private final SyncJobs own;
    private final JobDriver driver;
    private final Context context;
    private final SyncService service;
    private final StoreAccess store;
    private final String prefix;

    /** @param prefix the prefix of the topics of all namespaces */
    JobInventory(SyncJobs own, JobDriver driver, String prefix) {
        this.own = own;
        this.driver = driver;
        this.context = own.context();
        this.service = context.runtime().service();
        this.store = new StoreAccess(service);
        this.prefix = prefix;
    }

    /** A stored job. {@code local} is its status on this node, if this node has scheduled it. {@code reported} is a problem that a node has published. */
    private record Found(
            String topic,
            StoredJob stored,
            JobStatus status,
            @Nullable JobStatus local,
            @Nullable String reported) {}

    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public StoredNode addTo(StoredNode node) {
        return node.withProblems(
                name(),
                driver.hangingJobs().stream()
                        .collect(
                                Collectors.toMap(
                                        job -> idOf(context.topic().name(), job),
                                        job ->
                                                "its task has exceeded its time and has not returned; take a thread dump there")));
    }

    private String idOf(String topic, String job) {
        return job + "@" + topic.substring(prefix.length());
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        EntrySearch.Hits page = new EntrySearch(store, Slot.DEFINITION, query.filter(), query.limit())
                .inTopics(prefix, Set.of(context.topic().name()), query.cursor());
        Map<String, List<Entry>> byTopic = new LinkedHashMap<>();
        page.hits()
                .forEach(hit -> byTopic.computeIfAbsent(hit.topic(), topic -> new ArrayList<>())
                        .add(hit.entry()));
        List<Resource> resources = new ArrayList<>();
        byTopic.forEach((topic, definitions) -> read(topic, definitions)
                .forEach(job -> resources.add(describe(job, query).build())));
        return new ResourcePage(resources, page.next());
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        String topic = topicOf(id);
        List<Entry> definition = store.peek(topic, Selection.keys(keyOf(id))).entries();
        return read(topic, definition).stream().findAny().map(job -> {
            List<JobRecord> history = new JobReader(store, service.codec()).history(topic, nameOf(id));
            List<JobRecord> missed =
                    history.stream().filter(JobInventory::isMissed).toList();
            Stream<Map<String, Object>> runs = Stream.concat(
                    job.status().running().stream().map(attempt -> attempt(job.stored(), attempt)),
                    history.stream().filter(record -> !isMissed(record)).map(record -> run(record, query)));
            return describe(job, query)
                    .detail("runs", runs.limit(MAX_RUNS).toList())
                    .detail("runCount", job.status().running().size() + history.size() - missed.size())
                    .detail(
                            "missedPeriods",
                            missed.stream()
                                    .limit(MAX_RUNS)
                                    .map(JobInventory::missedPeriod)
                                    .toList())
                    .detail("missedPeriodCount", missed.size())
                    .build();
        });
    }

    private List<Found> read(String topic, List<Entry> definitions) {
        if (definitions.isEmpty()) {
            return List.of();
        }
        JobClock clock = storeClock();
        Map<String, String> reported = new NodeInventory(service).problemsOf(name());
        Map<String, JobStatus> local = new HashMap<>();
        if (topic.equals(context.topic().name())) {
            own.status().stream().filter(JobStatus::local).forEach(status -> local.put(status.name(), status));
        }
        return new JobReader(store, service.codec())
                .read(topic, definitions).stream()
                        .map(stored -> new Found(
                                topic,
                                stored,
                                JobReport.of(stored, clock),
                                local.get(stored.name()),
                                reported.get(idOf(topic, stored.name()))))
                        .toList();
    }

    private JobClock storeClock() {
        Instant now = store.await(service.backend().readClock())
                .orElseGet(() -> Instant.ofEpochMilli(context.clock().stamp()));
        return new JobClock(InstantSource.fixed(now), context.runtime().time(), Duration.ZERO);
    }

    private Resource.Builder describe(Found job, ResourceQuery query) {
        JobStatus status = job.status();
        JobRecord last = status.last();
        boolean paused = status.state() == JobStatus.State.PAUSED;
        boolean orphaned = status.state() == JobStatus.State.ORPHANED && job.local() == null;
        Instant nextDue = paused ? null : status.nextDue();
        Instant requested = job.stored().waitingRequest();

        Resource.Builder resource = Resource.builder(idOf(job.topic(), status.name()), status.name())
                .detail("namespace", TopicName.given(job.topic()).substring(prefix.length()))
                .detail("schedule", status.schedule())
                .detail("state", stateOf(job).name())
                .detail("paused", paused)
                .detail("local", job.local() != null)
                .detail("shards", status.shards())
                .detail("runningCount", status.running().size())
                .detail("nextDue", nextDue == null ? null : nextDue.toString())
                .detail("requested", requested == null ? null : requested.toString())
                .detail("overdueMillis", status.overdue().toMillis())
                .detail("failures", status.failures())
                .detail("lastOutcome", last == null ? null : last.outcome().name())
                .detail("lastDetail", last == null || last.detail().isEmpty() ? null : detailOf(last, query));
        if (orphaned) {
            resource.problem("The job is orphaned: no node has started it for " + overdue(status) + ".");
        } else if (status.overdue().toMillis() > JobReport.ORPHANED_AFTER_MILLIS) {
            resource.problem("The job is overdue by " + overdue(status) + ".");
        }
        if (status.failures() > 0 && !paused) {
            resource.problem("The job is failing. Failed attempts since its last success: " + status.failures() + "."
                    + causeOf(job, query));
        }
        if (job.local() != null && job.local().problem() != null) {
            resource.problem("This node cannot run the job: " + job.local().problem());
        } else if (job.reported() != null) {
            resource.problem("The job hangs " + job.reported() + ".");
        }
        offers(job, paused).forEach(resource::offer);
        return resource;
    }

    /** The latest item of the history may be a missed due time, or the success of another shard. */
    private String causeOf(Found job, ResourceQuery query) {
        Predicate<JobRecord> failed = record -> record.outcome().isFailure();
        return Optional.ofNullable(job.status().last())
                .filter(failed)
                .or(() -> new JobReader(store, service.codec())
                        .history(job.topic(), job.status().name()).stream()
                                .filter(failed)
                                .findFirst())
                .map(record -> " The latest cause, on " + record.node() + ": " + detailOf(record, query))
                .orElse("");
    }

    /** The stored entries show neither that this node has the job, nor that a task hangs after the end of its attempt. */
    private static JobStatus.State stateOf(Found job) {
        JobStatus.State stored = job.status().state();
        if (job.reported() != null && stored != JobStatus.State.PAUSED) {
            return JobStatus.State.RUNNING;
        }
        JobStatus local = job.local();
        if (local == null || stored == JobStatus.State.PAUSED || stored == JobStatus.State.RUNNING) {
            return stored;
        }
        return local.state() == JobStatus.State.RUNNING && local.running().isEmpty()
                ? JobStatus.State.RUNNING
                : JobStatus.State.WAITING;
    }

    private static String overdue(JobStatus status) {
        return Text.of(status.overdue().truncatedTo(ChronoUnit.MINUTES));
    }

    private static List<Resource.Offer> offers(Found job, boolean paused) {
        String version = job.stored().definitionVersion().toString();
        List<Resource.Offer> offers = new ArrayList<>();
        offers.add(new Resource.Offer("run", "", version, effectOfRequest(job)));
        offers.add(
                paused
                        ? new Resource.Offer(
                                "resume",
                                "",
                                version,
                                "The job makes up as many missed due times as its catch-up allows.")
                        : new Resource.Offer(
                                "pause",
                                "",
                                version,
                                "No scheduled run starts until the job is resumed. A running attempt continues."));
        if (job.local() != null && String.valueOf(job.local().problem()).endsWith(LocalJob.ACCEPT_REPEAT)) {
            offers.add(new Resource.Offer(
                    LocalJob.ACCEPT_REPEAT,
                    "",
                    version,
                    "The run starts again with the new number of shards, so keys may be processed twice."));
        }
        if (job.status().running().isEmpty()) {
            offers.add(
                    new Resource.Offer(
                            "delete",
                            "",
                            version,
                            "The history, the pause and the missed due times are deleted. A node that has the job starts it again as a new one."));
        }
        return offers;
    }

    private static String effectOfRequest(Found job) {
        boolean hasShards = job.status().shards() > 0;
        if (job.stored().waitingRequest() == null) {
            return "One additional run starts on any node, after the current run and even during a pause."
                    + (hasShards ? " It runs for each shard." : "");
        }
        return "A requested run is already waiting. Until that run starts, a further request joins it and adds no run."
                + (hasShards ? " A shard that has already started it runs again." : "");
    }

    private static boolean isMissed(JobRecord record) {
        return record.outcome() == JobOutcome.MISSED;
    }

    private static Map<String, Object> missedPeriod(JobRecord record) {
        return Parts.describe(
                "from", record.due().toString(),
                "until", record.detail().replace(JobRule.MISSED_UP_TO, ""),
                "shard", record.shard(),
                "noticed", record.ended().toString(),
                "node", record.node());
    }

    private static Map<String, Object> attempt(StoredJob stored, JobStatus.Running attempt) {
        Map<String, Object> run =
                run(attempt.shard(), attempt.due(), attempt.attempt(), attempt.node(), attempt.started());
        run.put("outcome", JobStatus.State.RUNNING.name());
        run.put("manual", stored.hasManualRun(attempt.shard()));
        run.put("elapsedMillis", attempt.elapsed().toMillis());
        run.put("token", attempt.token().toString());
        return run;
    }

    private static Map<String, Object> run(JobRecord record, ResourceQuery query) {
        Map<String, Object> run = run(record.shard(), record.due(), record.attempt(), record.node(), record.started());
        run.put("finished", record.ended().toString());
        run.put("outcome", record.outcome().name());
        run.put("manual", record.manual());
        run.put("lastAttempt", record.finished());
        run.put("detail", detailOf(record, query));
        return run;
    }

    private static Map<String, Object> run(
            @Nullable Integer shard, Instant due, int attempt, String node, Instant started) {
        Map<String, Object> run = new LinkedHashMap<>();
        if (shard != null) {
            run.put("shard", shard);
        }
        run.put("due", due.toString());
        run.put("attempt", attempt);
        run.put("node", node);
        run.put("started", started.toString());
        return run;
    }

    private static String detailOf(JobRecord record, ResourceQuery query) {
        return query.showValues() ? record.detail() : record.maskedDetail();
    }

    @Override
    public void perform(Action action) {
        String job = nameOf(action.id());
        Consumer<Version> guard = version -> {
            if (!version.toString().equals(action.expected())) {
                throw new StaleActionException(action, "another command or a new schedule has changed the job");
            }
        };
        Consumer<JobCommands> command = switch (action.name()) {
            case "run" -> commands -> commands.trigger(job, guard);
            case "pause" -> commands -> commands.update(job, guard, stored -> stored.withPaused(true));
            case "resume" -> commands -> commands.update(job, guard, stored -> stored.withPaused(false));
            case LocalJob.ACCEPT_REPEAT -> commands -> commands.acceptRepeat(job, guard);
            case "delete" -> commands -> commands.delete(job, guard);
            default -> throw action.unknown();
        };
        store.requireRoom(topicOf(action.id()));
        try {
            inNamespace(topicOf(action.id()), command);
        } catch (UnknownJobException e) {
            throw new StaleActionException(action, "the store has no such job");
        }
    }

    private void inNamespace(String topic, Consumer<JobCommands> command) {
        if (topic.equals(context.topic().name())) {
            command.accept(own.commands());
            return;
        }
        try (SyncJobs other = SyncJobs.builder(service).topic(topic).stopped().build()) {
            command.accept(other.commands());
        }
    }

    private String topicOf(String id) {
        return Limits.checkTopic(prefix + id.substring(separatorIn(id) + 1));
    }

    private static String keyOf(String id) {
        return Limits.checkKey(Slot.DEFINITION + nameOf(id));
    }

    private static String nameOf(String id) {
        return id.substring(0, separatorIn(id));
    }

    /** The stored form of a namespace contains no {@code @}. */
    private static int separatorIn(String id) {
        int separator = id.lastIndexOf('@');
        if (separator < 0) {
            throw new IllegalArgumentException(
                    "the id of a job must be NAME@NAMESPACE, but is '" + Text.quote(id) + "'");
        }
        return separator;
    }
}
