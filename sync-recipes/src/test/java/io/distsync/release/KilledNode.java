package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions;
import io.distsync.backend.faults.Release;
import io.distsync.election.Leader;
import io.distsync.lease.FencingToken;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A node that stored every kind of data and was then killed. The leases of the resources named {@code held} outlast the
 * tests. The leases of those named {@code lost} expire after two seconds.
 *
 * @param topics the contents of the written topics, as the node read them back
 * @param idle the head of the newest of the {@link #idleTopics}, which are dropped after a few seconds
 * @param lostLock the fencing token of the lock {@code lost}
 * @param lostTerm the fencing token of the term in the election {@code lost}
 * @param leader this node as the leader of the election {@code held}
 */
record KilledNode(
        Release release,
        Map<Sample, Contents> topics,
        Version idle,
        FencingToken lostLock,
        FencingToken lostTerm,
        Leader leader) {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofSeconds(2);

    /** Stores every kind of data through the node. The caller kills the node afterwards. */
    static KilledNode of(Release release, Node node) {
        Map<Sample, Contents> topics = new EnumMap<>(Sample.class);
        for (Sample sample : Sample.values()) {
            topics.put(sample, node.write(release.name(), sample));
        }
        String held = name("held", release);
        String lost = name("lost", release);
        node.lock(held, LONG);
        node.lock(lost, SHORT);
        node.lockShared(name("shared", release), LONG);
        node.acquire(held, 2, LONG);
        node.acquire(lost, 3, SHORT);
        node.resize(name("resized", release), 7);
        node.add(held, 41);
        node.addLeased("calls", held, 5, LONG);
        node.addLeased("calls", lost, 6, SHORT);
        node.join(held, 4, LONG);
        node.join(lost, 0, SHORT);
        node.register(instance("held", release), LONG);
        node.register(instance("lost", release), SHORT);
        eventually().untilAsserted(() -> {
            assertThat(node.lockToken(held)).isNotNull();
            assertThat(node.lockToken(lost)).isNotNull();
            assertThat(node.lockToken(name("shared", release))).isNotNull();
            assertThat(node.hasPermits(held)).isTrue();
            assertThat(node.hasPermits(lost)).isTrue();
            assertThat(node.leader(held)).isNotNull();
            assertThat(node.term(lost)).isNotNull();
            assertThat(node.stored("counter:leased:calls").toString()).contains(held + "/", lost + "/");
        });
        return new KilledNode(
                release,
                topics,
                writeIdle(idleTopics(release), node),
                node.lockToken(lost),
                node.term(lost),
                node.leader(held));
    }

    /** Returns several topics, to make it likely that one release drops a topic and the other writes it next. */
    List<String> idleTopics() {
        return idleTopics(release);
    }

    private static List<String> idleTopics(Release release) {
        return Stream.of("idle:1", "idle:2", "idle:3", "idle:4")
                .map(topic -> name(topic, release))
                .toList();
    }

    /** Writes as if the Redis clock were a day ahead, so that elapsed time alone cannot make later versions larger. */
    private static Version writeIdle(List<String> topics, Node node) {
        TopicOptions options = TopicOptions.defaults().withIdleMillis(1);
        Version tomorrow = new Version(Instant.now().plus(Duration.ofDays(1)).toEpochMilli(), 1, 0);
        Version last = Version.ABSENT;
        for (String topic : topics) {
            Version beginning = node.commit(topic, 1, tomorrow, 1, options); // rejected, but opens the epoch
            last = node.commit(topic, 2, beginning, 1, options);
        }
        return last;
    }

    /** Returns a resource name that is unique to this node. */
    String name(String resource) {
        return name(resource, release);
    }

    private static String name(String resource, Release release) {
        return resource + ":" + release;
    }

    ServiceInstance instance(String id) {
        return instance(id, release);
    }

    private static ServiceInstance instance(String id, Release release) {
        return new ServiceInstance(
                name("orders", release),
                id,
                "10.0.0.7",
                8443,
                true,
                3,
                "blue",
                "zone-1",
                Map.of("contract", "2.1"),
                InstanceStatus.DRAINING);
    }

    @Override
    public String toString() {
        return "killed node of " + release;
    }

    /** Returns the permits of the resized semaphore. Before 0.3.0, a resize had the form of a declaration, which a node's own replaces. */
    int resizedPermits() {
        return release.isAtLeast("0.3.0") ? 7 : 3;
    }
}
