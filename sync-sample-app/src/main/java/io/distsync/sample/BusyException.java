package io.distsync.sample;

import org.springframework.http.HttpStatus;

/** Thrown when the node has reached a concurrency limit. A retry may succeed. */
final class BusyException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final HttpStatus status;

    BusyException(HttpStatus status, String message) {
        super(message);
        this.status = status;
    }

    HttpStatus status() {
        return status;
    }
}
