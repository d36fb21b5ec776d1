package io.distsync.boot.internal.endpoint;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.FeedState;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.ViewAge;
import io.distsync.boot.internal.endpoint.RecipeDescriptors.ElectionDescriptor;
import io.distsync.boot.internal.endpoint.RecipeDescriptors.HoldDescriptor;
import io.distsync.boot.internal.endpoint.RecipeDescriptors.ServiceViewDescriptor;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/** Actuator endpoint that reports the topics, versions, feeds, listeners and recipes of this node. */
@Endpoint(id = "sync")
public final class SyncEndpoint {

    /** The default maximum length of each list in a response. */
    static final int DEFAULT_LIMIT = 1_000;

    private final SyncService service;
    private final Supplier<@Nullable SyncListenerRegistry> listeners;
    private final Recipes recipes;
    private final Iterable<StatusSection> sections;
    private final Show showValues;
    private final TimeSource time;

    /** @param listeners supplies the listener registry, or {@code null} if there is none */
    public SyncEndpoint(
            SyncService service,
            Supplier<@Nullable SyncListenerRegistry> listeners,
            Recipes recipes,
            Iterable<StatusSection> sections,
            Show showValues,
            TimeSource time) {
        this.service = service;
        this.listeners = listeners;
        this.recipes = recipes;
        this.sections = sections;
        this.showValues = showValues;
        this.time = time;
    }

    /**
     * Describes the service, its recipes and its topics, without the topic values.
     *
     * @param prefix the prefix of the topics to include, or {@code null} for all topics
     * @param limit the maximum length of each list, or {@code null} for 1,000
     */
    @ReadOperation
    public ServiceDescriptor service(@Nullable String prefix, @Nullable Integer limit) {
        SyncStatus status = service.status();
        Instant now = time.instant();
        List<HoldDescriptor> held = recipes.held();
        int maxItems = limit == null ? DEFAULT_LIMIT : Math.max(0, limit);
        String namePrefix = prefix == null ? "" : prefix;
        List<TopicSummary> topics = status.topics().stream()
                .filter(topic -> topic.name().startsWith(namePrefix))
                .limit(maxItems)
                .map(topic -> TopicSummary.of(topic, now))
                .toList();
        return new ServiceDescriptor(
                status.backend().name(),
                status.backend().details(),
                status.backend().unreachableSince(),
                BroadcastDescriptor.of(status.backend().broadcast()),
                status.topics().size(),
                status.followedTopics(),
                status.pendingUpdates(),
                topics,
                listenerMethods(),
                held.size(),
                held.stream().limit(maxItems).toList(),
                recipes.permits().stream().limit(maxItems).toList(),
                recipes.leaders().stream().limit(maxItems).toList(),
                recipes.services(showValues.isShown(false)).stream()
                        .limit(maxItems)
                        .toList(),
                describeSections(maxItems));
    }

    /**
     * Describes one topic and its listeners. Every caller counts as authorized to see the value, subject to {@code
     * show-values}.
     */
    @ReadOperation
    public @Nullable TopicDescriptor topic(@Selector(match = Selector.Match.ALL_REMAINING) String... name) {
        return topic(String.join("/", name), showValues.isShown(true));
    }

    @Nullable
    TopicDescriptor topic(String name, boolean showValue) {
        return service.status().topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .map(topic -> TopicDescriptor.of(topic, time.instant(), showValue))
                .orElse(null);
    }

    private Map<String, Object> describeSections(int limit) {
        Map<String, Object> described = new TreeMap<>();
        for (StatusSection section : sections) {
            Object content = section.describe(limit);
            if (content != null) {
                described.put(section.name(), content);
            }
        }
        return described;
    }

    private Map<String, String> listenerMethods() {
        SyncListenerRegistry registry = listeners.get();
        Map<String, String> methods = new TreeMap<>();
        if (registry != null) {
            registry.ids().forEach(id -> methods.put(id, registry.isRunning(id) ? "RUNNING" : "STOPPED"));
        }
        return methods;
    }

    /**
     * Describes the service.
     *
     * @param broadcast the system that broadcasts changes, or {@code null} if the store does
     * @param topicCount the total number of topics, regardless of prefix and limit
     * @param listenerMethods the running state of each {@code @SyncListener} method, by id
     * @param lockCount the total number of locks that this node holds or waits for
     * @param locks the locks, sorted by name
     * @param semaphores the semaphores, sorted by name
     * @param elections the elections that this node has joined or observes, sorted by name
     * @param services the services that this node subscribes to, sorted by name
     * @param sections the other parts in use, such as {@code caches}; each is a top-level field in JSON
     */
    public record ServiceDescriptor(
            String mode,
            Map<String, String> details,
            @Nullable Instant unreachableSince,
            @Nullable BroadcastDescriptor broadcast,
            int topicCount,
            long followedTopics,
            long pendingUpdates,
            List<TopicSummary> topics,
            Map<String, String> listenerMethods,
            int lockCount,
            List<HoldDescriptor> locks,
            List<HoldDescriptor> semaphores,
            List<ElectionDescriptor> elections,
            List<ServiceViewDescriptor> services,
            Map<String, Object> sections)
            implements OperationResponseBody {

        /** Creates a descriptor without sections. */
        public ServiceDescriptor(
                String mode,
                Map<String, String> details,
                @Nullable Instant unreachableSince,
                @Nullable BroadcastDescriptor broadcast,
                int topicCount,
                long followedTopics,
                long pendingUpdates,
                List<TopicSummary> topics,
                Map<String, String> listenerMethods,
                int lockCount,
                List<HoldDescriptor> locks,
                List<HoldDescriptor> semaphores,
                List<ElectionDescriptor> elections,
                List<ServiceViewDescriptor> services) {
            this(
                    mode,
                    details,
                    unreachableSince,
                    broadcast,
                    topicCount,
                    followedTopics,
                    pendingUpdates,
                    topics,
                    listenerMethods,
                    lockCount,
                    locks,
                    semaphores,
                    elections,
                    services,
                    Map.of());
        }

        @Override
        @JsonAnyGetter
        public Map<String, Object> sections() {
            return sections;
        }
    }

    /**
     * Describes the system that broadcasts changes to other nodes.
     *
     * @param pending the number of commits whose broadcast is unconfirmed
     * @param problem the reason why broadcasts fail although the system is reachable
     */
    public record BroadcastDescriptor(
            String system,
            @Nullable Instant unreachableSince,
            long pending,
            @Nullable String problem) {

        static @Nullable BroadcastDescriptor of(BackendInfo.@Nullable Broadcast broadcast) {
            return broadcast == null
                    ? null
                    : new BroadcastDescriptor(
                            broadcast.system(), broadcast.unreachableSince(), broadcast.pending(), broadcast.problem());
        }
    }

    /** Summarizes a topic for the topic list. */
    public record TopicSummary(
            String name,
            String type,
            VersionDescriptor version,
            FeedDescriptor feed,
            int pendingUpdates,
            int listeners) {

        static TopicSummary of(SyncStatus.TopicStatus topic, Instant now) {
            return new TopicSummary(
                    topic.name(),
                    topic.type(),
                    VersionDescriptor.of(topic.version()),
                    FeedDescriptor.of(topic, now),
                    topic.pendingUpdates(),
                    topic.listeners().size());
        }
    }

    /**
     * Describes a topic.
     *
     * @param value the latest known value, or asterisks if values are hidden
     */
    public record TopicDescriptor(
            String name,
            String type,
            VersionDescriptor version,
            @Nullable Object value,
            FeedDescriptor feed,
            int pendingUpdates,
            List<SyncStatus.ListenerStatus> listeners)
            implements OperationResponseBody {

        static TopicDescriptor of(SyncStatus.TopicStatus topic, Instant now, boolean showValue) {
            Object value = topic.value();
            return new TopicDescriptor(
                    topic.name(),
                    topic.type(),
                    VersionDescriptor.of(topic.version()),
                    value == null || showValue ? value : SanitizableData.SANITIZED_VALUE,
                    FeedDescriptor.of(topic, now),
                    topic.pendingUpdates(),
                    topic.listeners());
        }
    }

    /** Describes a version. The link is hexadecimal text, because a JSON number could lose precision. */
    public record VersionDescriptor(long epoch, long revision, String link) {

        static VersionDescriptor of(Version version) {
            return new VersionDescriptor(version.epoch(), version.revision(), Long.toHexString(version.link()));
        }
    }

    /**
     * Describes the state of a local view.
     *
     * @param status the worst {@link FeedState} of the views and subscriptions. Without one, it is {@code LISTENING} while the
     *     subscription of a recipe starts, or else {@code NOT_FOLLOWED}
     * @param since the time at which the view stopped being current
     * @param position the version that the feed has reached, which may be behind the latest version known to this node
     * @param viewAgeMillis the time since the view was last current, or 0 if it is current
     */
    public record FeedDescriptor(
            String status,
            @Nullable Instant since,
            @Nullable Instant currentAsOf,
            @Nullable VersionDescriptor position,
            @Nullable Long viewAgeMillis) {

        static FeedDescriptor of(SyncStatus.TopicStatus topic, Instant now) {
            FeedStatus feed = topic.feed();
            Version position = topic.position();
            if (feed == null || position == null) {
                return new FeedDescriptor(
                        topic.listeners().isEmpty() ? "NOT_FOLLOWED" : "LISTENING", null, null, null, null);
            }
            return new FeedDescriptor(
                    feed.state().name(),
                    ViewAge.notCurrentSince(feed),
                    topic.currentAsOf(),
                    VersionDescriptor.of(position),
                    ViewAge.of(topic, now).toMillis());
        }
    }
}
