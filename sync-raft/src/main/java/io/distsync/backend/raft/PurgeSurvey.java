package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.Format;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Asks whether all members can read a {@link Command.Purge}, because a member of release 0.2.0 would stop at it. The first
 * purge needs a reply from every member. Later purges pass over silent members, which already have to read the first one.
 */
final class PurgeSurvey {

    private static final long SILENCE_MILLIS = 250;
    private static final Reply SILENT = new Reply.Unavailable("no reply");

    private PurgeSurvey() {}

    static CompletionStage<Void> take(RunningGroup group, Transport transport) {
        boolean isFirst = group.topics().logFormat() < Format.WITH_PURGES;
        return CompletableFuture.allOf(group.membership()
                .all()
                .filter(peer -> !peer.id().equals(group.self().id()))
                .map(peer -> isFirst
                        ? transport.greet(peer.address()).thenAccept(reply -> requireUpgraded(peer, reply))
                        : transport
                                .greet(peer.address())
                                .completeOnTimeout(SILENT, SILENCE_MILLIS, TimeUnit.MILLISECONDS)
                                .thenAccept(reply -> refuseOutdated(peer, reply)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static void requireUpgraded(Peer peer, Reply reply) {
        if (!(reply instanceof Reply.Greeting)) {
            throw new BackendUnavailableException("no topic can be removed until Raft member '" + peer.name()
                    + "' has reported its release; start that member, or remove it");
        }
        refuseOutdated(peer, reply);
    }

    private static void refuseOutdated(Peer peer, Reply reply) {
        if (reply instanceof Reply.Greeting greeting && greeting.format() < Format.WITH_PURGES) {
            throw new RejectedException("no topic can be removed while Raft member '" + peer.name()
                    + "' runs a release before 0.3.0; upgrade all members first");
        }
    }
}
