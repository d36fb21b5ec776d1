package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.lease.FencingToken;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Checks that nodes of the previous release and of this build work together, as they do during an upgrade or a rollback. */
@TestMethodOrder(OrderAnnotation.class)
abstract class ReleaseConformance extends TwoNodes {

    /** Outlasts the tests. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    private static final Pattern FIELD = Pattern.compile("\"\\w+\":");

    ReleaseConformance(Store.Kind mode) {
        super(mode);
    }

    @Test
    void concurrentUpdatesReachBothNodesInOrder() {
        int updates = 150;
        published.listen("state");
        current.listen("state");

        onBothNodes(node -> node.increment("state", updates));

        List<Long> all = LongStream.rangeClosed(1, 2L * updates).boxed().toList();
        eventually()
                .untilAsserted(
                        () -> assertThat(published.receivedValues("state")).isEqualTo(all));
        eventually()
                .untilAsserted(() -> assertThat(current.receivedValues("state")).isEqualTo(all));
    }

    @Test
    void mapReplicasConvergeWhenBothNodesWrite() {
        int commits = 100;
        assertThat(published.replica("map")).isEmpty();
        assertThat(current.replica("map")).isEmpty();

        onBothNodes(node -> node.appendEntries("map", commits));

        eventually()
                .untilAsserted(() -> assertThat(published.replica("map"))
                        .hasSize(2 * commits + 1)
                        .containsEntry("total", 2L * commits)
                        .isEqualTo(current.replica("map")));
    }

    @Test
    void retryIsRecognisedAfterCommitsOfOtherNode() {
        TopicOptions options = TopicOptions.defaults().withRetention(Retention.changes(Limits.MAX_MUTATIONS));
        Version first = published.commit("repeated", 1, Version.ABSENT, 1, options);
        Version second = current.commit("repeated", 1, Version.ABSENT, 1, options);
        for (Node node : List.of(published, current)) { // enough changes to rotate the request memory
            node.commit("repeated", 2, second, Limits.MAX_MUTATIONS / 2, options);
            node.commit("repeated", 3, second, 1, options);
        }

        assertThat(published.commit("repeated", 1, Version.ABSENT, 1, options)).isEqualTo(first);
        assertThat(current.commit("repeated", 1, Version.ABSENT, 1, options)).isEqualTo(second);
    }

    @Test
    void publishedNodeFollowsARemovalAndWritesTheTopicAgain() {
        published.appendEntries("removed", 3);
        eventually().until(() -> published.replica("removed").size() == 4);
        Version before = published.head("removed");

        current.removeTopic("removed");

        eventually().until(() -> published.replica("removed").isEmpty());
        published.appendEntries("removed", 1);
        assertThat(current.stored("removed")).hasSize(2).containsEntry("total", "1");
        assertThat(current.head("removed")).isGreaterThan(before);
    }

    @Test
    void tokenOfEarlierHolderIsRejected() {
        assertOlderTokenRejected("fenced:1", published, current);
        assertOlderTokenRejected("fenced:2", current, published);
    }

    private static void assertOlderTokenRejected(String map, Node newer, Node older) {
        assertThat(newer.writeFenced(map, "lock", new FencingToken(7, 2))).isTrue();
        assertThat(older.writeFenced(map, "lock", new FencingToken(7, 1))).isFalse();
        assertThat(older.writeFenced(map, "lock", new FencingToken(7, 2))).isTrue();
    }

    @Test
    void lockExcludesOtherNode() {
        int updates = 40;
        onBothNodes(node -> node.incrementLocked("guarded", "guard", updates));
        assertThat(current.stored("guarded")).containsExactly(Map.entry("", String.valueOf(2 * updates)));
    }

    @Test
    void lockPassesFromNodeToNode() {
        published.lock("passed", LEASE);
        FencingToken first = eventually().until(() -> published.lockToken("passed"), Objects::nonNull);
        FencingToken second = passLock(published, current);
        FencingToken third = passLock(current, published);
        assertThat(List.of(first, second, third)).isSorted().doesNotHaveDuplicates();
    }

    private static long queueLength(Node node, String topic) {
        return node.stored(topic).keySet().stream()
                .filter(key -> key.startsWith("q/"))
                .count();
    }

    private static FencingToken passLock(Node holder, Node waiter) {
        waiter.lock("passed", LEASE);
        eventually().until(() -> queueLength(holder, "lock:passed") == 2);
        assertThat(waiter.lockToken("passed")).isNull();
        holder.unlock("passed");
        return eventually().until(() -> waiter.lockToken("passed"), Objects::nonNull);
    }

    /**
     * Pauses the holder, so that only the other release can expire the lease. The lease of a killed node could also be
     * expired by a live node of the same release.
     */
    @Test
    void otherReleaseExpiresTheLockOfAPausedNode() {
        acquireFromPausedNode("silent:1", published, current);
        acquireFromPausedNode("silent:2", current, published);
    }

    private void acquireFromPausedNode(String lock, Node holder, Node waiter) {
        holder.lock(lock, Duration.ofSeconds(1));
        eventually().until(() -> holder.lockToken(lock), Objects::nonNull);
        long pid = holder.pid();
        processes.pause(pid);
        try {
            waiter.lock(lock, LEASE);
            eventually().until(() -> waiter.lockToken(lock), Objects::nonNull);
        } finally {
            processes.resume(pid);
        }
    }

    @Test
    void permitsPassFromNodeToNode() {
        published.acquire("passed", 2, LEASE);
        eventually().until(() -> published.hasPermits("passed"));
        passPermits(published, current);
        passPermits(current, published);
    }

    private static void passPermits(Node holder, Node waiter) {
        waiter.acquire("passed", 2, LEASE);
        eventually().until(() -> queueLength(holder, "semaphore:passed") == 2);
        assertThat(waiter.hasPermits("passed")).isFalse();
        holder.release("passed");
        eventually().until(() -> waiter.hasPermits("passed"));
    }

    @Test
    void leadershipPassesFromNodeToNode() {
        published.join("passed", 0, LEASE);
        FencingToken first = eventually().until(() -> published.term("passed"), Objects::nonNull);
        current.join("passed", 0, LEASE);
        eventually().until(() -> published.stored("election:passed").size() == 2);
        assertThat(current.term("passed")).isNull();

        FencingToken second = passLeadership(published, current);
        FencingToken third = passLeadership(current, published);
        assertThat(List.of(first, second, third)).isSorted().doesNotHaveDuplicates();
    }

    private static FencingToken passLeadership(Node leader, Node candidate) {
        leader.resign("passed");
        FencingToken term = eventually().until(() -> candidate.term("passed"), Objects::nonNull);
        assertThat(leader.term("passed")).isNull();
        return term;
    }

    @Test
    void leaderYieldsToHigherPriority() {
        assertLeaderYields("priority:1", published, current);
        assertLeaderYields("priority:2", current, published);
    }

    private static void assertLeaderYields(String election, Node leader, Node candidate) {
        leader.join(election, 1, LEASE);
        eventually().until(() -> leader.term(election), Objects::nonNull);
        candidate.join(election, 2, LEASE);
        eventually().until(() -> candidate.term(election), Objects::nonNull);
        assertThat(leader.term(election)).isNull();
    }

    @Test
    void nodesListInstancesOfEachOther() {
        ServiceInstance first = instance("payments", "1");
        ServiceInstance second = instance("payments", "2");
        published.register(first, LEASE);
        current.register(second, LEASE);
        eventually().until(() -> published.instances("payments"), List.of(first, second)::equals);
        eventually().until(() -> current.instances("payments"), List.of(first, second)::equals);

        current.deregister("2");
        eventually().until(() -> published.instances("payments"), List.of(first)::equals);
        published.deregister("1");
        eventually().until(() -> current.instances("payments"), List.of()::equals);
    }

    @Test
    void newerRegistrationReplacesTheOneOfOtherNode() {
        replaceRegistration("restarted:1", published, current);
        replaceRegistration("restarted:2", current, published);
    }

    private static void replaceRegistration(String id, Node older, Node newer) {
        older.register(instance("restarted", id), Duration.ofSeconds(1));
        newer.register(instance("restarted", id), LEASE);
        eventually().until(() -> older.registration(id), RegistrationStatus.REPLACED::equals);
        assertThat(newer.registration(id)).isEqualTo(RegistrationStatus.REGISTERED);
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, "10.0.0.1", 80).withId(id);
    }

    /**
     * Compares field names directly. A node uses defaults for missing fields, so its behaviour may hide a renamed
     * field.
     */
    @Test
    void entriesOfRecipesHaveTheFieldsOfThePublishedRelease() {
        for (Node node : List.of(published, current)) {
            node.lock("fields", LEASE);
            node.acquire("fields", 1, LEASE);
            node.join("fields", 0, LEASE);
        }
        published.register(instance("fields", release.name()), LEASE);
        current.register(instance("fields", Release.current().name()), LEASE);
        for (String topic : List.of("lock:fields", "semaphore:fields", "election:fields", "registry:fields")) {
            eventually()
                    .untilAsserted(() -> assertThat(fieldsWrittenBy(Release.current(), topic))
                            .as("fields in %s", topic)
                            .containsAll(fieldsWrittenBy(release, topic)));
        }
    }

    private Set<String> fieldsWrittenBy(Release writer, String topic) {
        return current.stored(topic).values().stream()
                .filter(json -> json.contains('"' + writer.name() + '"'))
                .flatMap(json -> FIELD.matcher(json).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }
}
