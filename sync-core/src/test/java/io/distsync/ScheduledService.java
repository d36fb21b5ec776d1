package io.distsync;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.codec.Codec;
import io.distsync.internal.concurrent.AdaptiveYield;
import io.distsync.internal.concurrent.HeldTopics;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.SharedFormats;
import io.distsync.internal.service.RawFormat;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates services without threads, for simulations. A scheduler runs all their work, so their blocking calls never return. */
public final class ScheduledService {

    private static final Codec CODEC = Codec.json();
    private static final SharedFormats FORMATS = new SharedFormats(RawFormat.addedTo(CODEC), false);
    private static final ServiceContext.Settings SETTINGS = new ServiceContext.Settings(
            Duration.ofSeconds(5),
            Duration.ZERO,
            1_000,
            1_024,
            new TopicOptions.Retention(Limits.MAX_MUTATIONS, 0),
            false,
            false);

    private ScheduledService() {}

    /** Returns a service that needs no closing. */
    public static SyncService create(SyncBackend backend, TimeSource time, Scheduler scheduler) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                scheduler.schedule(task, Duration.ZERO);
            }
        };
        ServiceContext context = new ServiceContext(
                backend,
                backend.info(),
                FORMATS,
                SyncMetrics.NONE,
                SyncTracing.NONE,
                time,
                SETTINGS,
                scheduler,
                new Dispatcher(pool, scheduler),
                AdaptiveYield.NEVER,
                new HeldTopics());
        return new SyncService(context, CODEC, false);
    }
}
