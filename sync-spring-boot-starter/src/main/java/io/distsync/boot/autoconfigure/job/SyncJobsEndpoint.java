package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.autoconfigure.job.JobDescriptors.Failure;
import io.distsync.boot.autoconfigure.job.JobDescriptors.HistoryItem;
import io.distsync.boot.autoconfigure.job.JobDescriptors.Job;
import io.distsync.boot.autoconfigure.job.JobDescriptors.JobList;
import io.distsync.boot.autoconfigure.job.JobDescriptors.JobWithHistory;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.job.SyncJobs;
import io.distsync.job.UnknownJobException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Reads the jobs from the store, on any node. {@link SyncJobsEndpointCommands} adds the commands.
 *
 * <p>The name of a job is never part of the path. Servers and proxies rewrite paths, so {@code a//b} could reach the job {@code a/b}.
 */
@WebEndpoint(id = "syncjobs", defaultAccess = Access.READ_ONLY)
final class SyncJobsEndpoint {

    private static final String NOT_APPLIED = "not-applied";

    private final SyncJobs jobs;
    private final SyncJobsEndpointProperties properties;

    SyncJobsEndpoint(SyncJobs jobs, SyncJobsEndpointProperties properties) {
        this.jobs = jobs;
        this.properties = properties;
    }

    /** Lists all jobs, or describes the named job with its history. */
    @ReadOperation
    WebEndpointResponse<Object> read(SecurityContext security, @Nullable String job) {
        boolean showValues = properties.showValues().isShown(security, properties.roles());
        return respond(() -> job == null ? list(showValues) : describe(job, showValues));
    }

    private WebEndpointResponse<Object> list(boolean showValues) {
        return new WebEndpointResponse<>(new JobList(
                jobs.fetchStatus().stream().map(job -> Job.of(job, showValues)).toList()));
    }

    private WebEndpointResponse<Object> describe(String name, boolean showValues) {
        List<HistoryItem> history = history(name, showValues);
        return jobs.fetchStatus().stream()
                .filter(job -> job.name().equals(name))
                .findAny()
                .map(job -> new WebEndpointResponse<Object>(new JobWithHistory(Job.of(job, showValues), history)))
                .orElseGet(() -> failure(
                        HttpURLConnection.HTTP_NOT_FOUND,
                        NOT_APPLIED,
                        "the store has no job named '" + Text.quote(name) + "'"));
    }

    private List<HistoryItem> history(String name, boolean showValues) {
        try {
            return jobs.history(name).stream()
                    .map(record -> HistoryItem.of(record, showValues))
                    .toList();
        } catch (UnknownJobException e) {
            return List.of(); // A node with a wrong clock cannot store its job, and the status shows that problem.
        }
    }

    static WebEndpointResponse<Object> respond(Supplier<WebEndpointResponse<Object>> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException e) {
            return failure(HttpURLConnection.HTTP_BAD_REQUEST, NOT_APPLIED, e.getMessage());
        } catch (UnknownJobException e) {
            return failure(HttpURLConnection.HTTP_NOT_FOUND, NOT_APPLIED, e.getMessage());
        } catch (RejectedException e) {
            return failure(HttpURLConnection.HTTP_CONFLICT, NOT_APPLIED, e.getMessage());
        } catch (NotAppliedException e) {
            return failure(HttpURLConnection.HTTP_UNAVAILABLE, NOT_APPLIED, e.getMessage());
        } catch (OutcomeUnknownException e) {
            return failure(HttpURLConnection.HTTP_GATEWAY_TIMEOUT, "unknown", e.getMessage());
        }
    }

    private static WebEndpointResponse<Object> failure(int status, String outcome, @Nullable String problem) {
        return new WebEndpointResponse<>(new Failure(outcome, List.of(String.valueOf(problem))), status);
    }
}
