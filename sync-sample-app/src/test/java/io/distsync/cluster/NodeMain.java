package io.distsync.cluster;

import io.distsync.sample.SampleApplication;

/** Runs the unchanged sample as a node of the cluster. */
public final class NodeMain {

    private NodeMain() {}

    public static void main(String[] args) {
        Lifeline.follow(() -> {});
        try {
            SampleApplication.main(args);
        } catch (RuntimeException | Error e) {
            // Spring Boot's handler prints the failure unless it is already in the log.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            System.exit(1);
        }
    }
}
