package io.distsync.presence.docs;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.web.SyncStream;
import java.security.Principal;
import java.time.Duration;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class PresenceController {
    private final SyncMap<String> tabs;

    PresenceController(SyncService sync) {
        tabs = sync.map(Topic.of("online", String.class));
    }

    @GetMapping("/online")
    SyncStream<String> online() {
        return SyncStream.of(tabs);
    }

    @PutMapping("/online/{tab}")
    void stay(Principal user, @PathVariable long tab) {
        tabs.put(user.getName() + "/" + tab, user.getName(), LeaseOptions.ttl(Duration.ofSeconds(90)));
    }

    @DeleteMapping("/online/{tab}")
    void leave(Principal user, @PathVariable long tab) {
        tabs.remove(user.getName() + "/" + tab);
    }

    @GetMapping("/csrf")
    CsrfToken csrf(CsrfToken token) {
        return token;
    }
}
