package io.distsync.boot.docs;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.LeaderOnly;
import java.time.Duration;
import java.time.Instant;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class TurnTimers {

    @SyncTopic("turn-timers")
    record Timer(Instant due) {}

    record TurnExpired(String game) {}

    private final SyncMap<Timer> timers;
    private final MapReplica<Timer> replica;
    private final ApplicationEventPublisher events;

    TurnTimers(SyncMap<Timer> timers, ApplicationEventPublisher events) {
        this.timers = timers;
        this.replica = timers.replica();
        this.events = events;
    }

    void start(String game, Duration delay) {
        timers.put(game, new Timer(Instant.now().plus(delay)));
    }

    boolean cancel(String game) {
        return timers.remove(game);
    }

    @Scheduled(fixedDelay = 200)
    @LeaderOnly("turn-timers")
    public void fireDueTimers() {
        replica.asMap().forEach((game, timer) -> {
            if (timer.due().isBefore(Instant.now()) && timers.asMap().remove(game, timer)) {
                events.publishEvent(new TurnExpired(game));
            }
        });
    }
}
