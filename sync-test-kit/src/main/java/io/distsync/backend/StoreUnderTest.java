package io.distsync.backend;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.NothingLeftBehind;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The resources of one test case: the store, its clients, the topics in use and the open subscriptions. */
final class StoreUnderTest {

    private final BackendFixture fixture;
    private final NothingLeftBehind watch;
    private final String run = UUID.randomUUID().toString().substring(0, 8);
    private final List<SyncBackend> clients = new ArrayList<>();
    /** Maps each leak-checked client to the client that the fixture opened. */
    private final IdentityHashMap<SyncBackend, SyncBackend> unwrapped = new IdentityHashMap<>();

    private final List<RecordingSubscriber> subscribers = new ArrayList<>();
    private final Map<String, TopicUnderTest> topics = new LinkedHashMap<>();
    private boolean topicInvariantsSkipped;

    StoreUnderTest(BackendFixture fixture, NothingLeftBehind watch) {
        this.fixture = fixture;
        this.watch = watch;
        open();
    }

    BackendFixture fixture() {
        return fixture;
    }

    /** Returns the first client, which topics use by default. */
    SyncBackend client() {
        return clients.get(0);
    }

    /** Opens another client of the same store. */
    SyncBackend open() {
        SyncBackend opened = fixture.open();
        SyncBackend client = watch.watch(opened);
        clients.add(client);
        unwrapped.put(client, opened);
        return client;
    }

    /** Returns a topic that no other test case uses. */
    TopicUnderTest topic(String suffix) {
        return topics.computeIfAbsent(suffix, absent -> new TopicUnderTest(this, client(), prefix() + absent));
    }

    /** Returns the start of the names of this test case's topics. */
    String prefix() {
        return "conformance:" + run + "/";
    }

    void advance(Duration time) {
        fixture.advance(time);
    }

    /** Advances the clock until the store must have logged the expiry of a lease with this time to live. */
    void advancePast(Duration ttl) {
        fixture.advance(ttl.plus(fixture.sweep().multipliedBy(2)));
    }

    /** Advances the clock until the store must have dropped a topic with this idle time. */
    void advancePastIdle(Duration idle) {
        advancePast(idle);
        fixture.advance(fixture.secondLook());
    }

    void cut(SyncBackend client) {
        fixture.cut(unwrapped(client));
    }

    void silence(SyncBackend client) {
        fixture.silence(unwrapped(client));
    }

    void heal(SyncBackend client) {
        fixture.heal(unwrapped(client));
    }

    void loseNextReply(SyncBackend client) {
        fixture.loseNextReply(unwrapped(client));
    }

    void refuseNext(SyncBackend client) {
        fixture.refuseNext(unwrapped(client));
    }

    private SyncBackend unwrapped(SyncBackend client) {
        return Objects.requireNonNull(unwrapped.get(client));
    }

    void opened(RecordingSubscriber subscriber) {
        synchronized (subscribers) {
            subscribers.add(subscriber);
        }
    }

    /** Skips the topic invariants after a test case that leaves the store unreadable. */
    void skipTopicInvariants() {
        topicInvariantsSkipped = true;
    }

    /** Verifies the invariants that must hold after every test case. */
    void verify() {
        List<RecordingSubscriber> opened;
        synchronized (subscribers) {
            opened = List.copyOf(subscribers);
        }
        opened.forEach(RecordingSubscriber::verify);
        if (!topicInvariantsSkipped) {
            topics.values().forEach(TopicInvariants::verify);
        }
    }

    void close() {
        synchronized (subscribers) {
            subscribers.forEach(RecordingSubscriber::close);
        }
        clients.forEach(SyncBackend::close);
        fixture.close();
    }

    /** Retries a commit until the store replies. */
    static CommitResult commitWithRetries(SyncBackend client, Commit commit) {
        return eventually()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(failure ->
                        failure instanceof OutcomeUnknownException || failure instanceof BackendUnavailableException)
                .until(() -> Answers.answer(client.commit(commit)), result -> true);
    }
}
