package io.distsync.boot.docs;

import io.distsync.boot.SyncJob;
import io.distsync.job.JobRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** An example of docs/recipes/jobs.md. */
@Component
class InvoiceJob {

    private static final Logger log = LoggerFactory.getLogger(InvoiceJob.class);

    @SyncJob(name = "invoices", cron = "0 30 2 * * *", zone = "Europe/Berlin")
    void sendInvoices(JobRun run) {
        log.info("Sending the invoices up to {}", run.due()); // your work
    }
}
