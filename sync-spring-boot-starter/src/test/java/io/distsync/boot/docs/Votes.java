package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import org.springframework.stereotype.Component;

@Component
class Votes {

    @SyncTopic("votes")
    record Tally(long count) {

        Tally() {
            this(0);
        }
    }

    private final DistributedSync<Tally> tally;

    Votes(DistributedSync<Tally> tally) {
        this.tally = tally;
    }

    String vote() {
        try {
            tally.update(current -> new Tally(current.count() + 1));
            return "Your vote was counted.";
        } catch (NotAppliedException e) {
            return "Your vote was not counted.";
        } catch (OutcomeUnknownException e) {
            return "Your vote may have been counted. Do not vote again.";
        }
    }
}
