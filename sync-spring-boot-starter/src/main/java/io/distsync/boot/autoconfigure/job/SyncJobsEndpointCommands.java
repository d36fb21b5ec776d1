package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.autoconfigure.job.JobDescriptors.Applied;
import io.distsync.internal.message.Text;
import io.distsync.job.SyncJobs;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * The commands of the endpoint {@code syncjobs}. They need {@code management.endpoint.syncjobs.access=unrestricted}. They are a
 * separate bean, so that the default access of all endpoints cannot open them.
 */
@EndpointWebExtension(endpoint = SyncJobsEndpoint.class)
final class SyncJobsEndpointCommands {

    private final SyncJobs jobs;

    SyncJobsEndpointCommands(SyncJobs jobs) {
        this.jobs = jobs;
    }

    /** Stores a command. The parameters are optional only so that every invalid request gets the same form of response. */
    @WriteOperation
    WebEndpointResponse<Object> command(@Nullable String job, @Nullable String command) {
        return SyncJobsEndpoint.respond(() -> {
            if (job == null || command == null) {
                throw new IllegalArgumentException("the request needs the fields job and command");
            }
            Instant due = null;
            switch (command) {
                case "run" -> due = jobs.trigger(job);
                case "pause" -> jobs.pause(job);
                case "resume" -> jobs.resume(job);
                case "delete" -> jobs.delete(job);
                default ->
                    throw new IllegalArgumentException(
                            "command must be run, pause, resume or delete, but is '" + Text.quote(command) + "'");
            }
            return new WebEndpointResponse<>(new Applied("applied", due));
        });
    }
}
