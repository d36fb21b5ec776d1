package io.distsync;

import io.distsync.backend.SyncBackend;
import io.distsync.codec.Codec;
import io.distsync.internal.concurrent.AdaptiveYield;
import io.distsync.internal.concurrent.HeldTopics;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.SharedFormats;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.service.RawFormat;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates services whose threads and timers belong to a simulation. Their blocking calls never return. */
public final class ScheduledService {

    private static final Codec CODEC = Codec.json();
    private static final SharedFormats FORMATS = new SharedFormats(RawFormat.addedTo(CODEC), false);

    private ScheduledService() {}

    /** Returns a service that needs no closing. Its settings may lie below the limits of the public builder. */
    public static SyncService create(
            SyncBackend backend,
            TimeSource time,
            Scheduler scheduler,
            ThreadPoolExecutor threads,
            ServiceContext.Settings settings) {
        ServiceContext context = new ServiceContext(
                backend,
                backend.info(),
                FORMATS,
                SyncMetrics.NONE,
                SyncTracing.NONE,
                time,
                settings,
                scheduler,
                new Dispatcher(threads, scheduler),
                new LogLimiter(),
                AdaptiveYield.NEVER,
                new HeldTopics());
        return new SyncService(context, CODEC, false);
    }
}
