package io.distsync.testing.docs;

import java.time.Instant;
import org.springframework.stereotype.Component;

/** The collaborator of the job in docs/start/testing.md. */
@Component
class Billing {

    void sendUpTo(Instant time) {
        throw new UnsupportedOperationException("no job may start by itself in the other tests of this application");
    }
}
