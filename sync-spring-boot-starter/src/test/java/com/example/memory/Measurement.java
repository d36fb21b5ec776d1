package com.example.memory;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.backend.redis.RedisSyncBackend;
import io.lettuce.core.RedisURI;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs a {@link Measured} application in this process, and prints the heap that it retains. */
final class Measurement {

    /** Precedes a number of bytes. */
    static final String RETAINED = "retained ";

    /** The objects of the JVM itself, whose size differs between JDKs. */
    private static final long JVM_HEAP = liveHeap();

    private Measurement() {}

    /** Runs the application whose class the argument names. The exit code is 0 only if its {@code main} method returns. */
    public static void main(String[] arguments) {
        try {
            Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
            Runtime.getRuntime().halt(0);
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(Measurement.class).error("The application failed", e);
            Runtime.getRuntime().halt(1);
        }
    }

    /** Starts the application, passes its main bean to the scenario, and measures the heap. */
    static <A> void run(Class<A> type, Consumer<A> scenario) {
        try (ConfigurableApplicationContext context = SpringApplication.run(type)) {
            scenario.accept(context.getBean(type));
            measureHeap();
        }
    }

    /** Runs an action on a second node, which shares only Redis with the application. */
    static void onOtherNode(Consumer<SyncService> action) {
        RedisURI redis = RedisURI.create(System.getProperty("spring.data.redis.url"));
        try (RedisSyncBackend backend = RedisSyncBackend.builder(redis)
                        .connectTimeout(BOUND)
                        .heartbeat(BOUND)
                        .build();
                SyncService node = SyncService.builder(backend).timeout(BOUND).build()) {
            action.accept(node);
        }
    }

    /** Prints the size of the objects that the application and its libraries retain. */
    static void measureHeap() {
        System.out.println(RETAINED + (liveHeap() - JVM_HEAP));
    }

    private static long liveHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
