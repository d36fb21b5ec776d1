package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.election.Leader;
import io.distsync.lease.FencingToken;
import io.distsync.release.Contents.LoggedChange;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.pollinterval.FibonacciPollInterval;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a node opens the topics and the recipes that a killed node of another release has stored. */
@TestMethodOrder(OrderAnnotation.class)
abstract class TopicDataConformance extends KilledWriter<KilledNode> {

    /** Outlasts the tests. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    TopicDataConformance(Store.Kind mode) {
        super(mode);
    }

    @Override
    KilledNode storeData(Release release, Node writer) {
        return KilledNode.of(release, writer);
    }

    @ParameterizedTest
    @EnumSource(Sample.class)
    void topicIsReadCompletelyAndItsLogContinues(Sample sample) {
        Contents stored = killed.topics().get(sample);
        String writer = killed.release().name();
        assertThat(stored.entries()).isNotEmpty();
        assertThat(stored.isTrimmed()).isEqualTo(sample.exceedsRetention());
        assertThat(node.read(writer, sample)).isEqualTo(stored);

        String topic = sample.topic(writer).name();
        int position = stored.endOfCommitInTheMiddle();
        node.follow(topic, stored.log().get(position).version());
        node.append(writer, sample, "appended");

        Contents continued = node.read(writer, sample);
        LoggedChange appended = continued.log().get(continued.log().size() - 1);
        assertThat(appended.key()).isEqualTo("appended");
        assertThat(appended.version().epoch()).isEqualTo(stored.head().epoch());
        assertThat(appended.version().revision()).isEqualTo(stored.head().revision() + 1);
        List<LoggedChange> missed =
                new ArrayList<>(stored.log().subList(position + 1, stored.log().size()));
        missed.add(appended);
        eventually()
                .untilAsserted(() -> assertThat(node.deliveredChanges(topic)).isEqualTo(missed));
    }

    @Test
    void lockIsGrantedWhenTheHoldersLeaseExpires() {
        String held = killed.name("held");
        String lost = killed.name("lost");
        node.lock(held, LEASE);
        eventually().until(() -> node.stored("lock:" + held).size() == 2);
        node.lock(lost, LEASE);
        FencingToken token = eventually().until(() -> node.lockToken(lost), Objects::nonNull);
        assertThat(token).isGreaterThan(killed.lostLock());
        assertThat(node.lockToken(held)).isNull();
    }

    @Test
    void sharedLockIsSharedWithItsHolder() {
        node.lockShared(killed.name("shared"), LEASE);
        eventually().until(() -> node.lockToken(killed.name("shared")), Objects::nonNull);
    }

    @Test
    void permitsAreFreedWhenTheHoldersLeaseExpires() {
        assertThat(node.availablePermits(killed.name("held"))).isEqualTo(1);
        assertThat(node.availablePermits(killed.name("resized"))).isEqualTo(killed.resizedPermits());

        node.acquire(killed.name("lost"), 3, LEASE);
        eventually().until(() -> node.hasPermits(killed.name("lost")));
    }

    @Test
    void counterContinuesFromItsSum() {
        assertThat(node.add(killed.name("held"), 1)).isEqualTo(42);
    }

    @Test
    void counterShareCountsUntilItsLeaseExpires() {
        eventually().until(() -> node.leasedTotal("calls", killed.name("held")) == 5);
        eventually().until(() -> node.leasedTotal("calls", killed.name("lost")) == 0);
    }

    @Test
    void leaderIsReplacedWhenItsLeaseExpires() {
        Leader leader = eventually().until(() -> node.leader(killed.name("held")), Objects::nonNull);
        assertThat(leader).isEqualTo(killed.leader());

        node.join(killed.name("lost"), 0, LEASE);
        FencingToken term = eventually().until(() -> node.term(killed.name("lost")), Objects::nonNull);
        assertThat(term).isGreaterThan(killed.lostTerm());
    }

    @Test
    void instanceIsListedUntilItsLeaseExpires() {
        eventually().until(() -> node.instances(killed.name("orders")), List.of(killed.instance("held"))::equals);
    }

    @Test
    @Order(Integer.MAX_VALUE) // runs last, when the topics have been idle for long enough
    void versionsGrowAfterIdleTopicWasDropped() {
        for (String topic : killed.idleTopics()) {
            // In PostgreSQL a read is a use, so the pauses between the reads must grow.
            eventually()
                    .pollInterval(FibonacciPollInterval.fibonacci(TimeUnit.SECONDS))
                    .pollDelay(Duration.ZERO)
                    .until(() -> node.head(topic), Version::isAbsent);
            node.increment(topic, 1);
            assertThat(node.head(topic)).isGreaterThan(killed.idle());
        }
    }
}
