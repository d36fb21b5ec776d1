package io.distsync.sample.job;

import io.distsync.SyncService;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.BackendInfo;
import io.distsync.job.JobRecord;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API for the job. Every node shows and controls the job of the whole cluster. */
@RestController
@RequestMapping("/api/job")
final class JobController {

    /**
     * The job as this node sees it.
     *
     * @param shared whether the store outlives this process, which is false in local mode
     * @param requested whether a requested run has not started yet
     * @param problem the reason why this node cannot run the job
     * @param history the ended attempts and the missed due times, newest first
     */
    record JobView(
            boolean shared,
            String schedule,
            boolean paused,
            @Nullable Instant nextDue,
            @Nullable Attempt running,
            boolean requested,
            @Nullable String problem,
            List<JobRecord> history) {}

    /**
     * A running attempt.
     *
     * @param node the application, the name of the node and the process id
     * @param here whether this node runs the attempt
     */
    record Attempt(Instant due, int attempt, String node, boolean here) {}

    private final SyncJobs jobs;
    private final ReportJob report;
    private final boolean shared;

    JobController(SyncJobs jobs, ReportJob report, SyncService sync) {
        this.jobs = jobs;
        this.report = report;
        shared = !sync.status().backend().details().containsKey(BackendInfo.SINGLE_PROCESS);
    }

    @GetMapping
    JobView view() {
        JobStatus status = jobs.status().stream()
                .filter(job -> job.name().equals(ReportJob.NAME))
                .findFirst()
                .orElseThrow();
        Attempt running = status.running().stream()
                .map(run -> new Attempt(run.due(), run.attempt(), run.node(), report.runs(run.token())))
                .findFirst()
                .orElse(null);
        return new JobView(
                shared,
                status.schedule(),
                status.state() == JobStatus.State.PAUSED,
                status.nextDue(),
                running,
                isRequested(),
                status.problem(),
                jobs.history(ReportJob.NAME));
    }

    /** Asks the inventory of the console, whose ids consist of the job and its namespace. */
    private boolean isRequested() {
        return jobs.inventory()
                .find(ReportJob.NAME + "@default", ResourceQuery.defaults())
                .filter(job -> job.details().get("requested") != null)
                .isPresent();
    }

    @PostMapping("/run")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void run() {
        jobs.trigger(ReportJob.NAME);
    }

    @PostMapping("/pause")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void pause() {
        jobs.pause(ReportJob.NAME);
    }

    @PostMapping("/resume")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void resume() {
        jobs.resume(ReportJob.NAME);
    }

    @PostMapping("/fail")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void fail() {
        if (!report.fail()) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "No attempt is running on this node.");
        }
    }
}
