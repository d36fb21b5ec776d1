package com.example.released;

import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.SyncShardGroups;
import io.distsync.cache.SyncCaches;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.SyncShards;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** First looks its recipes up at the two moments at which Spring cannot create a singleton. */
@Program(releases = "0.3.0")
public class LateLookups implements DisposableBean {

    private final ApplicationContext context;

    LateLookups(ApplicationContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) {
        run(LateLookups.class, program -> program.context.getBean("report"));
    }

    /** Holds the container's lock while it waits. */
    @Bean
    @Lazy
    DisposableBean report() {
        CompletableFuture<Void> worker = CompletableFuture.runAsync(() -> lookUp(
                "worker",
                SyncCounters.class,
                SyncElections.class,
                SyncJobs.class,
                SyncCaches.class,
                SyncLeadership.class));
        printOutcome("worker", () -> worker.get(BOUND.toSeconds(), TimeUnit.SECONDS));
        return () -> printOutcome(
                "lock", () -> context.getBean(SyncLocks.class).withLock("report", BOUND, LockGrant::isValid));
    }

    @Override
    public void destroy() {
        lookUp(
                "destroy",
                SyncSemaphores.class,
                SyncRegistry.class,
                SyncShards.class,
                SyncShardGroups.class,
                SyncLockedGrants.class);
    }

    private void lookUp(String channel, Class<?>... recipes) {
        for (Class<?> recipe : recipes) {
            context.getBean(recipe);
            print(channel, "finds " + recipe.getSimpleName());
        }
    }
}
