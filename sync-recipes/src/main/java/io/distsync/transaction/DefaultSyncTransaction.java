package io.distsync.transaction;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.event.Aggregate;
import io.distsync.event.Aggregates;
import io.distsync.event.AppendResult;
import io.distsync.event.CommandResult;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.RecordedEvent;
import io.distsync.internal.recipe.FinishableRun;
import io.distsync.internal.recipe.Joinable;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.service.RecipeMap;
import io.distsync.job.JobRun;
import io.distsync.lease.FencingToken;
import io.distsync.transaction.JoinedCalls.Access;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks that a topic or an event store may join, and runs its ordinary code through {@link JoinedCalls}. */
final class DefaultSyncTransaction implements SyncTransaction {

    /** Holds the fences that belong to no topic of the application. The name is part of the stored format. */
    private static final Topic<String> FENCES = Topic.of("sync.fences", String.class);

    private final SyncService service;
    private final JoinedCalls calls;
    private final Set<JobRun> finished = new HashSet<>();

    DefaultSyncTransaction(SyncService service, JoinedCalls calls) {
        this.service = service;
        this.calls = calls;
    }

    static RecipeMap<String> fences(SyncService service) {
        return RecipeMap.of(service.map(FENCES));
    }

    @Override
    public <V> TransactionalMap<V> map(Topic<V> topic) {
        return new DefaultTransactionalMap<>(open(topic), calls);
    }

    @Override
    public <E> AppendResult append(EventStore<E> store, String stream, Expected expected, List<? extends E> events) {
        return call(store, Access.WRITE, joined -> joined.append(stream, expected, events));
    }

    @Override
    public <E> AppendResult appendOnce(
            EventStore<E> store, String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        return call(store, Access.WRITE, joined -> joined.appendOnce(stream, expected, events));
    }

    @Override
    public <E> long stage(EventStore<E> store, String stream, Expected expected, List<? extends E> events) {
        return callOnStream(store, stream, Access.WRITE, joined -> joined.append(stream, expected, events))
                .version();
    }

    @Override
    public <E> long stageOnce(
            EventStore<E> store, String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        return callOnStream(store, stream, Access.WRITE, joined -> joined.appendOnce(stream, expected, events))
                .version();
    }

    @Override
    public <E> List<RecordedEvent<E>> read(EventStore<E> store, String stream, long after, int limit) {
        return call(store, Access.READ, joined -> joined.read(stream, after, limit));
    }

    @Override
    public <E> List<RecordedEvent<E>> readBackwards(EventStore<E> store, String stream, long before, int limit) {
        return call(store, Access.READ, joined -> joined.readBackwards(stream, before, limit));
    }

    @Override
    public long version(EventStore<?> store, String stream) {
        return callOnStream(store, stream, Access.READ_WITHOUT_MOVING, joined -> joined.version(stream));
    }

    @Override
    public <S> Aggregate<S> load(Aggregates<S, ?, ?> aggregates, String stream) {
        return call(aggregates, Access.READ_WITHOUT_MOVING, joined -> joined.load(stream));
    }

    @Override
    public <S, C, E> CommandResult<S, E> handle(Aggregates<S, C, E> aggregates, String stream, C command) {
        return call(aggregates, Access.WRITE, joined -> joined.handle(stream, command));
    }

    @Override
    public <S, C, E> CommandResult<S, E> handle(
            Aggregates<S, C, E> aggregates, String stream, String commandId, C command) {
        return call(aggregates, Access.WRITE, joined -> joined.handle(stream, commandId, command));
    }

    @Override
    public void fence(String name, FencingToken token) {
        fence(FENCES, name, token);
    }

    @Override
    public void fence(Topic<?> topic, String name, FencingToken token) {
        calls.fence(open(topic).topic().name(), name, token.version());
    }

    @Override
    public void finish(JobRun run) {
        calls.requireActive();
        if (!(run instanceof FinishableRun finishable) || !calls.belongsToServiceOf(finishable.map())) {
            throw new IllegalArgumentException(run + " does not come from the jobs of this transaction's SyncService");
        }
        FinishableRun.Finish finish = finishable.prepareFinish();
        String topic = finishable.map().topic().name();
        if (!finished.contains(run) && finish.unfinished() != null) {
            calls.fence(topic, finish.fence(), finish.unfinished());
        }
        calls.fence(topic, finish.fence(), finish.value());
        finished.add(run);
    }

    @Override
    public void lock(Collection<? extends Topic<?>> topics, Collection<? extends EventStore<?>> stores) {
        SortedSet<String> names = new TreeSet<>();
        topics.forEach(topic -> names.add(open(topic).topic().name()));
        stores.forEach(store -> names.add(topicOf(store).map().topic().name()));
        calls.lock(names);
    }

    private <V> RecipeMap<V> open(Topic<V> topic) {
        calls.requireActive();
        TopicOwner.of(topic.name()).ifPresent(owner -> {
            throw new IllegalArgumentException("topic '" + topic.name()
                    + "' cannot join a transaction, because the prefix '" + owner.prefix() + "' belongs to a recipe");
        });
        return RecipeMap.of(service.map(topic));
    }

    private <T, R> R call(T recipe, Access access, Function<T, R> call) {
        RawTopic topic = topicOf(recipe);
        return calls.call(
                RecipeMap.of(topic.map()),
                access,
                joined -> call.apply(Joinable.of(recipe).copy().apply(recipe, topic.on(joined, null))));
    }

    private <T, R> R callOnStream(T store, String stream, Access access, Function<T, R> call) {
        RawTopic topic = topicOf(store);
        return calls.callOnStream(
                RecipeMap.of(topic.map()),
                stream,
                access,
                (joined, area) -> call.apply(Joinable.of(store).copy().apply(store, topic.on(joined, area))));
    }

    private <T> RawTopic topicOf(T recipe) {
        RawTopic topic = Joinable.of(recipe).topic().apply(recipe);
        RecipeMap<byte[]> map = RecipeMap.of(topic.map());
        if (!calls.belongsToServiceOf(map)) {
            throw new IllegalArgumentException("the event store with topic '" + map.givenName()
                    + "' belongs to another SyncService than this transaction");
        }
        return topic;
    }
}
