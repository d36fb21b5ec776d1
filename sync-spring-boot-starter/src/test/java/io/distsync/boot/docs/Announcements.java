package io.distsync.boot.docs;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.simp.SimpMessageSendingOperations;
import org.springframework.stereotype.Component;

@Component
class Announcements {

    @SyncTopic("announcements")
    record Announcement(String destination, String text) {}

    private final SyncMap<Announcement> announcements;
    private final SimpMessageSendingOperations browsers;

    Announcements(SyncMap<Announcement> announcements, SimpMessageSendingOperations browsers) {
        this.announcements = announcements;
        this.browsers = browsers;
    }

    void send(String destination, String text) {
        LeaseOptions lifetime = LeaseOptions.ttl(Duration.ofMinutes(1));
        announcements.put(UUID.randomUUID().toString(), new Announcement(destination, text), lifetime);
    }

    @SyncListener(laterOnly = true)
    void deliver(String id, @Nullable Announcement announcement) {
        if (announcement != null) { // The value is null when the entry expires.
            browsers.convertAndSend(announcement.destination(), announcement.text());
        }
    }
}
