package io.distsync.boot.internal;

import io.distsync.job.SyncJobs;

/** A bean through which test support changes the auto-configured {@link SyncJobs}, for example their wall clock. */
@FunctionalInterface
public interface JobsCustomizer {

    /** Changes the builder after the properties have been applied. */
    void customize(SyncJobs.Builder builder);
}
