package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Downloads {

    @SyncTopic("downloads")
    record Stats(long count, String lastFile) {

        Stats() {
            this(0, "");
        }
    }

    private static final Logger log = LoggerFactory.getLogger(Downloads.class);

    private final DistributedSync<Stats> stats;

    Downloads(DistributedSync<Stats> stats) {
        this.stats = stats;
    }

    void add(String file) {
        stats.update(current -> new Stats(current.count() + 1, file));
    }

    void reset() {
        stats.put(new Stats());
    }

    long count() {
        return stats.get().count();
    }

    @SyncListener
    void changed(Stats current) {
        log.info("{} downloads, the last one was {}", current.count(), current.lastFile());
    }
}
