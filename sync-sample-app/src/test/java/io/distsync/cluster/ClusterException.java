package io.distsync.cluster;

/** A failure whose message is all that the visitor needs to read. */
final class ClusterException extends RuntimeException {

    ClusterException(String message) {
        super(message);
    }
}
