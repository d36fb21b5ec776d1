package io.distsync.testing.docs;

import io.distsync.boot.SyncJob;
import io.distsync.job.JobRun;
import org.springframework.stereotype.Component;

/** The job in docs/start/testing.md. */
@Component
class Invoices {

    private final Billing billing;

    Invoices(Billing billing) {
        this.billing = billing;
    }

    @SyncJob(name = "invoices", cron = "0 0 2 * * *", zone = "UTC")
    void send(JobRun run) {
        billing.sendUpTo(run.due());
    }
}
