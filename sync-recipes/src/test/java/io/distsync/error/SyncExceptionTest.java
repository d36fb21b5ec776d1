package io.distsync.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.registry.balance.NoInstanceException;
import io.distsync.testsupport.docs.Repository;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SyncExceptionTest {

    private final SyncException outage = new BackendUnavailableException("down");

    @Test
    void outagesAndContentionAreTransient() {
        assertThat(List.of(
                        outage,
                        new ConflictException("contended", Version.ABSENT),
                        new DeadlineExceededException("a read", new OutcomeUnknownException("no reply")),
                        new NoInstanceException("none"),
                        NotAppliedException.transientFailure("open circuit", null)))
                .allMatch(SyncException::isTransient)
                .allMatch(failure -> SyncException.isRetryable(new CompletionException(failure)));
    }

    @Test
    void refusalsInterruptsAndUnknownOutcomesAreNotTransient() {
        assertThat(List.of(
                        new OutcomeUnknownException("no reply", outage),
                        new NotAppliedException("refused", outage),
                        new RejectedException("too large"),
                        new DeadlineExceededException("interrupted", new InterruptedException())))
                .noneMatch(SyncException::isTransient)
                .noneMatch(failure -> SyncException.isRetryable(new CompletionException(failure)));
    }

    @Test
    void suppressedUnknownOutcomePreventsARetry() {
        RuntimeException exhausted = new RuntimeException(outage);
        exhausted.addSuppressed(new CompletionException(new OutcomeUnknownException("an earlier attempt")));

        assertThat(SyncException.isRetryable(exhausted)).isFalse();
    }

    @Test
    void foreignFailureIsNotRetryableEvenIfItsCausesFormACycle() {
        RuntimeException first = new RuntimeException();
        first.initCause(new RuntimeException(first));

        assertThat(SyncException.isRetryable(first)).isFalse();
    }

    @Test
    void manualListsEverySubclass() {
        List<String> names = Stream.of(
                        "sync-core", "sync-recipes", "sync-raft", "sync-spring-boot-starter", "sync-jdbc")
                .flatMap(module -> Repository.files(module + "/src/main/java", "Exception.java").stream())
                .filter(file -> !file.toString().contains("internal"))
                .filter(file -> Repository.read(file.toString())
                        .matches("(?s).*\npublic [\\w ]+ extends (Sync|NotApplied)Exception.*"))
                .map(file -> "`" + file.getFileName().toString().replace(".java", "`"))
                .toList();

        assertThat(names).contains("`UnknownJobException`");
        assertThat(Repository.read("docs/state/errors.md")).contains(names);
    }
}
