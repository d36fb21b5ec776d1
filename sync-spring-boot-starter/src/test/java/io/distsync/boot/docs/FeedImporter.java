package io.distsync.boot.docs;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.election.LeaderTerm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** An example of docs/recipes/elections.md. */
@Component
class FeedImporter {

    private static final Logger log = LoggerFactory.getLogger(FeedImporter.class);

    private final SyncLeadership leadership;

    FeedImporter(SyncLeadership leadership) {
        this.leadership = leadership;
    }

    @Scheduled(fixedDelay = 1_000)
    @LeaderOnly("importer")
    public void importNext() {
        LeaderTerm term = leadership.current();
        log.info("Importing with token {}", term.token()); // your work
    }
}
