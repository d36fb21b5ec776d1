package io.distsync.sample;

import io.distsync.lease.FencingToken;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * The HTTP API for the nodes, the election, the lock and the guarded state. Asynchronous operations respond with 202.
 */
@RestController
@RequestMapping("/api")
final class ClusterController {

    private static final long MAX_HOLD_SECONDS = 60;

    private final NodeLifecycle lifecycle;
    private final LockDemo lock;
    private final GuardedUpdater guarded;

    ClusterController(NodeLifecycle lifecycle, LockDemo lock, GuardedUpdater guarded) {
        this.lifecycle = lifecycle;
        this.lock = lock;
        this.guarded = guarded;
    }

    @GetMapping("/nodes")
    ClusterView nodes() {
        return lifecycle.latest();
    }

    @PostMapping("/nodes/resign")
    @ResponseStatus(HttpStatus.ACCEPTED)
    ClusterView resign() {
        lifecycle.resign();
        return lifecycle.latest();
    }

    @PostMapping("/lock/hold")
    @ResponseStatus(HttpStatus.ACCEPTED)
    ClusterView hold(@RequestParam(defaultValue = "10") long seconds) {
        lock.hold(Duration.ofSeconds(InvalidInputException.inRange("seconds", seconds, 1, MAX_HOLD_SECONDS)));
        return lifecycle.latest();
    }

    @PostMapping("/guarded/token")
    ReleasedToken token() {
        return new ReleasedToken(guarded.acquireAndRelease().toString());
    }

    @PostMapping("/guarded/write")
    GuardedUpdater.WriteResult write(@RequestParam @Nullable String token) {
        return token == null ? guarded.write() : guarded.write(parseGrantedToken(token));
    }

    /**
     * Parses a token and rejects it if it is newer than the latest grant. Such a token would fence out all future
     * holders.
     */
    private FencingToken parseGrantedToken(String text) {
        FencingToken token = parseToken(text);
        if (token.compareTo(guarded.acquireAndRelease()) > 0) {
            throw new InvalidInputException("token", "'token' has not been granted yet.");
        }
        return token;
    }

    private static FencingToken parseToken(String text) {
        try {
            return FencingToken.parse(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidInputException("token", "'token' is not a valid fencing token.");
        }
    }

    /** The fencing token of a released grant. */
    record ReleasedToken(String token) {}
}
