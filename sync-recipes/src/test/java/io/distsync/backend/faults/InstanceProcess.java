package io.distsync.backend.faults;

import static io.distsync.backend.faults.Processes.report;

import io.distsync.SyncService;
import io.distsync.counter.SyncCounters;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceSnapshot;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.JobCounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/**
 * A process that registers a service instance and keeps jobs open on other instances until the test ends it. It reports
 * its registration status and the instances in its view.
 */
public final class InstanceProcess {

    static final String SERVICE = "orders";
    static final Duration LEASE = Duration.ofSeconds(3);

    /** The metadata key under which a process publishes its pid. */
    static final String PID = "pid";

    private InstanceProcess() {}

    /**
     * Registers the instance.
     *
     * @param arguments the instance id, the {@linkplain #jobs job targets}, and the arguments of {@link
     *     Store#open(List)}
     */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> all = List.of(arguments);
        String id = all.get(0);
        SyncService service = SyncService.using(Store.open(all.subList(2, all.size())));
        SyncRegistry registry = SyncRegistry.using(service);
        SyncCounters counters = counters(service);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            counters.close();
                            registry.close();
                            service.close();
                        },
                        "end"));
        warmUp(registry, id);
        registry.instances(SERVICE).onChange((before, now) -> report("SEES", id, ids(now)));
        JobCounts counts = JobCounts.shared(counters.leased(SERVICE));
        jobs(all.get(1)).forEach(target -> {
            JobCounts.Job unused = counts.begin(instance(target));
        });
        Registration registration = registry.register(
                instance(id)
                        .withMetadata(Map.of(
                                PID, String.valueOf(ProcessHandle.current().pid()))),
                RegistrationOptions.defaults().withLease(LEASE));
        registration.onStatus(status -> report("STATUS", id, status));
        new CountDownLatch(1).await();
    }

    /**
     * Registers once under another service name. A lease counts from before its write, and a cold JVM on a busy machine can
     * need longer than {@link #LEASE} to connect and write. The instance would then register twice.
     */
    private static void warmUp(SyncRegistry registry, String id) {
        registry.instances("warm-up").whenCurrent().join();
        ServiceInstance instance = ServiceInstance.of("warm-up", "127.0.0.1", 0).withId(id);
        registry.register(instance).close();
    }

    static ServiceInstance instance(String id) {
        return ServiceInstance.of(SERVICE, "127.0.0.1", 0).withId(id);
    }

    /** Parses a comma-separated, possibly empty list with one target instance id for each job. */
    static List<String> jobs(String targets) {
        return targets.isEmpty() ? List.of() : List.of(targets.split(",", -1));
    }

    static SyncCounters counters(SyncService service) {
        return SyncCounters.builder(service).lease(LEASE).build();
    }

    static String ids(ServiceSnapshot list) {
        return list.all().stream().map(ServiceInstance::id).collect(Collectors.joining(","));
    }
}
