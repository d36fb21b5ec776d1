package io.distsync.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.support.CommitFingerprint;
import io.distsync.backend.support.HashChain;
import io.distsync.backend.support.KeyRange;
import io.distsync.backend.support.MutationRules;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls the functions that a backend on a database uses, from outside their package. */
class DatabaseToolkitTest {

    private final Version head = new Version(1, 2, 3);
    private final Payload one = Payload.ofInteger(1);
    private final Commit commit = Commit.of(
            "t",
            new RequestId(4, 5),
            head,
            List.of(Check.versionIs("a", head), Check.exists("b"), Check.fence("f", head)),
            List.of(
                    Mutation.put("c", one),
                    Mutation.putSequential("q/", one, LeaseRule.set("id", Duration.ofSeconds(1))),
                    Mutation.add("d", 7),
                    Mutation.delete("e")));

    /** Stores hold these values. The expected numbers come from release 7b9415ca. */
    @Test
    void fingerprintsAndLinksAreTheSameInEveryRelease() {
        assertThat(CommitFingerprint.digest(commit)).isEqualTo(305214053187L);
        assertThat(HashChain.next(head.link(), 1, 3, commit.request())).isEqualTo(8437757639463969127L);
    }

    @Test
    void keysOfACommitExcludeFencesAndSequentialKeys() {
        List<String> keys = new ArrayList<>();

        MutationRules.forEachKey(commit, keys::add);

        assertThat(keys).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void deletingAnAbsentKeyCausesNoChange() {
        assertThat(MutationRules.countChanges(commit, key -> one, head.revision()))
                .isEqualTo(4);
        assertThat(MutationRules.countChanges(commit, key -> null, head.revision()))
                .isEqualTo(3);
    }

    @Test
    void upperBoundOfAPrefixSkipsTheHighestCharacter() {
        assertThat(KeyRange.upperBound("ab")).isEqualTo("ac");
        assertThat(KeyRange.upperBound("a" + Character.MAX_VALUE)).isEqualTo("b");
        assertThat(KeyRange.upperBound("")).isNull();
    }
}
