package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.testsupport.prerequisite.Prerequisites;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The base class of the recipe conformance suites. It provides the nodes of each test and methods for waiting. */
@Timeout(60)
public abstract class RecipeConformance {

    protected static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    /** Realistic names, plus two names that resemble the encoded form of another name. */
    protected static final List<String> NAMES = List.of(
            "plain:42",
            "ada@example.org",
            "nightly report",
            "nightly_20report",
            "nightly_20report::sha256::" + "0123456789abcdef".repeat(4),
            "+49 30 1234",
            "M\u00fcller \ud83d\ude00",
            "line\nbreak",
            "x".repeat(400),
            "x".repeat(401));

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    protected RecipeNodes nodes;

    /** Creates the fixture for one test. The store may contain topics of other tests. */
    protected abstract ServiceFixture createFixture() throws Exception;

    @BeforeEach
    void openStore(TestInfo test) throws Exception {
        ServiceFixture fixture = createFixture();
        nodes = new RecipeNodes(fixture, nothingLeftBehind);
        Prerequisites.assumeMet(Prerequisites.neededBy(test), fixture::missing);
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    /** Waits for the next renewal of a lease, which shows as an increase of the remaining time. */
    protected static void awaitRenewal(Supplier<Duration> remaining) {
        AtomicReference<Duration> before = new AtomicReference<>(Duration.ofSeconds(Long.MAX_VALUE));
        eventually().until(() -> {
            Duration now = remaining.get();
            return now.compareTo(before.getAndSet(now)) > 0;
        });
    }
}
