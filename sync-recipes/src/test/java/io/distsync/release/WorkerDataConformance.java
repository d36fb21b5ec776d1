package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import org.junit.jupiter.api.Test;

/** Continues {@link ApplicationDataConformance} for the formats that release 0.2.0 added. */
abstract class WorkerDataConformance extends KilledWriter<KilledWorker> {

    WorkerDataConformance(Store.Kind mode) {
        super(mode);
    }

    @Override
    KilledWorker storeData(Release release, Node writer) {
        return KilledWorker.of(release, writer);
    }

    @Test
    void jobsKeepTheirHistoryAndRepeatTheLostRun() {
        killed.assertJobsContinueOn(node);
    }

    @Test
    void handlerContinuesFromItsCheckpoint() {
        killed.assertHandlerContinuesOn(node);
    }

    @Test
    void projectionKeepsItsVersion() {
        killed.assertProjectionKeepsItsVersionOn(node);
    }

    @Test
    void streamsStayFencedRedactedAndDeleted() {
        killed.assertEditedStreamsOn(node);
    }

    @Test
    void auditTrailIsRead() {
        killed.assertAuditTrailOn(node);
    }
}
