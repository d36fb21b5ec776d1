package io.distsync.boot.autoconfigure;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.admin.SyncAdmin;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.SyncShardGroups;
import io.distsync.cache.SyncCaches;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application that replaces one recipe, and asks for the others only after its start. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class LateUseApplication {

    static final List<Class<?>> RECIPES = List.of(
            SyncLocks.class,
            SyncSemaphores.class,
            SyncCounters.class,
            SyncElections.class,
            SyncRegistry.class,
            SyncJobs.class,
            SyncShards.class,
            SyncCaches.class,
            SyncAdmin.class,
            SyncBackups.class,
            SyncLeadership.class,
            SyncLockedGrants.class,
            SyncShardGroups.class);

    public static void main(String[] arguments) {
        start().close();
    }

    private static ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(LateUseApplication.class)
                .main(LateUseApplication.class)
                .web(WebApplicationType.NONE)
                .run();
    }

    /** Uses all recipes, and returns the names of the singletons that existed before. */
    public static List<String> singletons() {
        try (ConfigurableApplicationContext context = start()) {
            List<String> atStart = List.of(context.getBeanFactory().getSingletonNames());
            RECIPES.forEach(context::getBean);
            runJob(context);
            return atStart;
        }
    }

    static void runJob(ApplicationContext context) {
        AtomicBoolean ran = new AtomicBoolean();
        context.getBean(SyncJobs.class)
                .schedule("late", JobSchedule.fixedRate(Duration.ofHours(1)), run -> ran.set(true));
        eventually().untilTrue(ran);
    }

    @Bean
    SyncCounters ownCounters(SyncService service) {
        return SyncCounters.using(service);
    }
}
