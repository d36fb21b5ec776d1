package io.distsync.boot.readme.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class VisitsController {

    @SyncTopic("visits")
    record Visits(long count) {

        Visits() {
            this(0); // the initial value
        }
    }

    private final DistributedSync<Visits> visits;

    VisitsController(DistributedSync<Visits> visits) {
        this.visits = visits;
    }

    @PostMapping("/visits")
    Visits visit() {
        return visits.update(now -> new Visits(now.count() + 1)).value();
    }

    @GetMapping("/visits")
    Visits read() {
        return visits.get();
    }

    @SyncListener
    void changed(Visits now) {
        System.out.println("Visits: " + now.count());
    }
}
