package io.distsync.election;

import io.distsync.Versioned;
import io.distsync.lease.FencingToken;
import java.time.Instant;

/**
 * The leader of an election.
 *
 * @param owner the display name of the leader's process
 * @param priority the priority of the candidate
 * @param token the fencing token of the term
 * @param since the time when the candidate became the leader, by the clock of its machine
 */
public record Leader(String owner, int priority, FencingToken token, Instant since) {

    static Leader of(Versioned<StoredCandidate> stored) {
        StoredCandidate member = stored.value();
        return new Leader(
                member.owner(),
                member.priority(),
                FencingToken.of(stored.version()),
                Instant.ofEpochMilli(member.sinceMillis()));
    }
}
