package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import org.springframework.stereotype.Service;

@Service
class Turnstile {

    @SyncTopic("guests")
    record Guests(int count) {

        Guests() {
            this(0);
        }
    }

    private final DistributedSync<Guests> guests;

    Turnstile(DistributedSync<Guests> guests) {
        this.guests = guests;
    }

    void enter() {
        guests.update(current -> new Guests(current.count() + 1));
    }

    int count() {
        return guests.get().count();
    }

    @SyncListener
    void changed(Guests now) {
        System.out.println("Guests: " + now.count());
    }
}
