package io.distsync.boot.internal.metrics;

import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.LossReason;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.RegistrationStatus;

/** The tags of the meters in {@link SyncMeter}. */
final class SyncTag {

    static final MeterTag TOPIC = MeterTag.any("topic");
    static final MeterTag ELECTION = MeterTag.any("election");
    static final MeterTag SERVICE = MeterTag.any("service");
    static final MeterTag UPDATE_OUTCOME = MeterTag.oneOf("outcome", "applied", "not_applied", "unknown");
    static final MeterTag DELIVERY_OUTCOME = MeterTag.oneOf("outcome", "success", "failure");
    static final MeterTag FEED_STATE = MeterTag.oneOf("state", FeedState.values());
    static final MeterTag ACQUIRE_OUTCOME = MeterTag.oneOf("outcome", HoldMetrics.Outcome.values());
    static final MeterTag LOSS_REASON = MeterTag.oneOf("reason", LossReason.values());
    static final MeterTag REGISTRATION_STATUS =
            MeterTag.oneOf("status", RegistrationStatus.REGISTERED, RegistrationStatus.RETRYING);
    static final MeterTag INSTANCE_STATUS = MeterTag.oneOf("status", InstanceStatus.values());

    private SyncTag() {}
}
