package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.concurrent.ConcurrentMap;
import org.springframework.stereotype.Component;

@Component
class PageVisits {

    private final ConcurrentMap<String, Long> visits;

    PageVisits(SyncService service) {
        visits = service.map(Topic.of("visits", Long.class)).asMap();
    }

    void count(String page) {
        visits.merge(page, 1L, Long::sum);
    }

    long visitsOf(String page) {
        return visits.getOrDefault(page, 0L);
    }
}
