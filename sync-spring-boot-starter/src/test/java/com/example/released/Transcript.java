package com.example.released;

import static io.distsync.testsupport.wait.Waits.BOUND;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distsync.MapChange;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.SyncListener;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;

/**
 * Runs a {@link Program}, and prints what its user can observe.
 *
 * <p>Each line belongs to a channel, such as one listener. Only the order within a channel is compared, so a program needs a channel
 * for each source that runs concurrently. It awaits the last line of each channel before it ends.
 */
public final class Transcript {

    /** Separates the lines of a transcript from other output. */
    public static final String OBSERVED = "observed ";

    /** The channel of the log lines at WARN or above. Any thread can log, so their order is not compared. */
    public static final String WARNINGS = "warning";

    /** Precedes a number of bytes. */
    public static final String RETAINED = "retained ";

    /** Precedes the jar or directory of a module. */
    public static final String LOADED = "loaded ";

    /** The objects of the JVM itself, whose size differs between JDKs. */
    private static final long JVM_HEAP = liveHeap();

    private static final Map<String, CompletableFuture<Boolean>> printed = new ConcurrentHashMap<>();

    private Transcript() {}

    /** Runs the program whose class the argument names. The exit code is 0 only if its {@code main} method returns. */
    public static void main(String[] arguments) {
        var unused = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> halt(2));
        for (Class<?> type : List.of(SyncService.class, SyncListener.class)) {
            System.out.println(
                    LOADED + type.getProtectionDomain().getCodeSource().getLocation());
        }
        printWarnings();
        try {
            Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
            halt(0);
        } catch (ReflectiveOperationException | LinkageError e) {
            LoggerFactory.getLogger(Transcript.class).error("The program failed", e);
            halt(1);
        }
    }

    private static void halt(int status) {
        Runtime.getRuntime().halt(status);
    }

    /** Starts the application, passes its main bean to the scenario, measures the heap, and closes the application. */
    static <P> void run(Class<P> program, Consumer<P> scenario, String... arguments) {
        SpringApplication application = new SpringApplication(program);
        application.addListeners((ApplicationListener<ApplicationEvent>) Transcript::printEvent);
        try (ConfigurableApplicationContext context = application.run(arguments)) {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            print("readiness", "after the start " + availability.getReadinessState());
            scenario.accept(context.getBean(program));
            print("readiness", "at the end " + availability.getReadinessState());
            measureHeap();
        }
    }

    /** Runs an action on a second node, which shares only Redis with the application. */
    static void onOtherNode(Consumer<SyncService> action) {
        try (RedisSyncBackend backend = patientBackend();
                SyncService node = SyncService.builder(backend).timeout(BOUND).build()) {
            action.accept(node);
        }
    }

    /** Returns a backend that keeps its connection while a large transfer on a busy machine delays the heartbeats. */
    static RedisSyncBackend patientBackend() {
        RedisURI redis = RedisURI.create(System.getProperty("spring.data.redis.url"));
        return RedisSyncBackend.builder(redis)
                .connectTimeout(BOUND)
                .heartbeat(BOUND)
                .build();
    }

    static void print(String channel, @Nullable Object observation) {
        String line = channel + ": " + observation;
        System.out.println(OBSERVED + line);
        whenPrinted(line).complete(true);
    }

    /** Prints the result of a call, or the class of its exception. */
    static void printOutcome(String channel, Callable<?> call) {
        try {
            print(channel, call.call());
        } catch (Exception e) {
            print(channel, "throws " + e.getClass().getName());
        }
    }

    /** Waits until each of the channels has this line. */
    static void await(String observation, String... channels) {
        for (String channel : channels) {
            String line = channel + ": " + observation;
            try {
                whenPrinted(line).get(BOUND.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new IllegalStateException("The program has not printed '" + line + "'", e);
            }
        }
    }

    private static CompletableFuture<Boolean> whenPrinted(String line) {
        return printed.computeIfAbsent(line, absent -> new CompletableFuture<>());
    }

    /** Prints the size of the objects that the program and its libraries retain. */
    static void measureHeap() {
        System.out.println(RETAINED + (liveHeap() - JVM_HEAP));
    }

    private static long liveHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Omits the epoch and the link of the version, which differ between runs. */
    static String text(Versioned<?> state) {
        return (state.present() ? "" : "absent ") + state.value() + " @"
                + state.version().revision();
    }

    static String text(MapChange<?> change) {
        return change.cause() + " " + change.key() + " " + text(change.versioned()) + " after @"
                + change.previous().revision();
    }

    static String text(List<? extends MapChange<?>> commit) {
        return commit.stream().map(Transcript::text).toList().toString();
    }

    /** Omits the event of each web request, whose thread races with the program. */
    private static void printEvent(ApplicationEvent event) {
        String type = event.getClass().getSimpleName();
        if (event instanceof AvailabilityChangeEvent<?> change) {
            print("event", change.getState());
        } else if (event instanceof PayloadApplicationEvent<?> wrapper) {
            print("payload", wrapper.getPayload().getClass().getName());
        } else if (!type.equals("ServletRequestHandledEvent")) {
            print("event", type);
        }
    }

    private static void printWarnings() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                if (line.getLevel().isGreaterOrEqual(Level.WARN)) {
                    print(WARNINGS, describe(line));
                }
            }
        };
        appender.start();
        root.addAppender(appender);
        root.setLevel(Level.INFO);
    }

    /** The name of a log event is API. Its message is not, and contains versions and ports. */
    private static String describe(ILoggingEvent line) {
        Object name = line.getKeyValuePairs() == null
                ? line.getMessage()
                : line.getKeyValuePairs().get(0).value;
        String cause = line.getThrowableProxy() == null
                ? ""
                : " " + line.getThrowableProxy().getClassName();
        return line.getLevel() + " " + line.getLoggerName() + " " + name + cause;
    }
}
