package io.distsync.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.distsync.registry.ServiceInstance;
import io.distsync.testsupport.tier.Machine;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures the allocation of a choice with the JVM's per-thread counter. */
class AllocationTest {

    private static final int CHOICES = 20_000;
    private static final int BYTES_OF_THE_SMALLEST_OBJECT = 8;

    @ParameterizedTest
    @MethodSource("io.distsync.registry.balance.StrategiesTest#everyStrategy")
    @DisplayName("R32: a choice allocates nothing")
    void choiceAllocatesNothing(StrategiesTest.Named named) {
        Machine.assume(
                ManagementFactory.getThreadMXBean() instanceof ThreadMXBean bean
                        && bean.isThreadAllocatedMemorySupported(),
                "the JVM does not count allocations");
        List<ServiceInstance> instances = Fleet.of(1_000);
        Balancer balancer = Balancer.of(() -> instances, named.strategy());
        choose(balancer); // warm-up: builds tables and loads classes

        // The limit is far below one object per choice, but leaves room for the JVM's own allocations.
        assertThat(allocatedBy(() -> choose(balancer))).isLessThan((long) CHOICES * BYTES_OF_THE_SMALLEST_OBJECT / 10);
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long self = Thread.currentThread().getId();
        long before = threads.getThreadAllocatedBytes(self);
        work.run();
        return threads.getThreadAllocatedBytes(self) - before;
    }

    private static void choose(Balancer balancer) {
        for (int i = 0; i < CHOICES / 2; i++) {
            assertChosen(balancer.choose());
            assertChosen(balancer.choose("order:4711"));
        }
    }

    private static void assertChosen(@Nullable ServiceInstance instance) {
        if (instance == null) {
            throw new AssertionError("no instance was chosen");
        }
    }
}
