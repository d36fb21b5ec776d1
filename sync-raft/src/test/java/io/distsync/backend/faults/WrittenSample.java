package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.error.SyncException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** A {@link StoredSample} as its writer saw it, with the assertions that another member still has all of it. */
record WrittenSample(String name, List<String> outcomes, StoredSample.Contents contents) {

    static WrittenSample write(MemberOperations member, String name) {
        WrittenSample sample =
                new WrittenSample(name, answer(() -> member.writeSample(name)), answer(() -> member.readSample(name)));
        assertThat(sample.contents.entries()).hasSizeGreaterThan(100);
        assertThat(sample.contents.changes()).hasSizeGreaterThan(100);
        return sample;
    }

    /** Asserts the entries, the history, the request memory, the fence and a lease. The sample stays unchanged. */
    void assertWholeOn(MemberOperations member) {
        assertThat(answer(() -> member.readSample(name))).as(name).isEqualTo(contents);
        assertThat(answer(() -> member.writeSample(name)))
                .as("outcomes of the retried commits of %s", name)
                .isEqualTo(outcomes);
        assertThat(answer(() -> member.writeFenced(name, StoredSample.FENCE - 1)))
                .as("%s accepts an outdated token", name)
                .isFalse();
        assertThat(answer(() -> member.renew(name, StoredSample.RENEWED)))
                .as("the lease in %s is renewed", name)
                .isTrue();
        assertThat(answer(() -> member.readSample(name)))
                .as("%s after the retries", name)
                .isEqualTo(contents);
    }

    void assertEntriesIn(Path directory) {
        assertThat(StoredSample.entries(name, topic -> RaftSyncBackend.readOffline(directory, topic)))
                .as("entries of %s in %s", name, directory)
                .isEqualTo(contents.entries());
    }

    /** Writes with the stored token, and asserts that the history continues. */
    void assertContinuesOn(MemberOperations member) {
        assertThat(answer(() -> member.writeFenced(name, StoredSample.FENCE)))
                .as("%s accepts the stored token", name)
                .isTrue();
        assertThat(answer(() -> member.readSample(name)).changes())
                .containsSubsequence(contents.changes())
                .hasSizeGreaterThan(contents.changes().size());
    }

    boolean hasExpiredOn(MemberOperations member) {
        return member.readSample(name).entries().stream().noneMatch(entry -> entry.startsWith(StoredSample.EXPIRING));
    }

    /** Repeats a call after a typed failure, but not after a wrong answer. */
    private static <T> T answer(Callable<T> call) {
        return eventually("the member answers")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(call, Objects::nonNull);
    }
}
