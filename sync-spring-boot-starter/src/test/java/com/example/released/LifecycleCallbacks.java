package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.text;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.lock.SyncLocks;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

/** Uses the service, a lock and the readiness state in each phase of the application's life. */
@Program(releases = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
public class LifecycleCallbacks implements InitializingBean, SmartLifecycle, ApplicationRunner, DisposableBean {

    private static final Topic<String> PHASE = Topic.of("phase", String.class);

    private final SyncService sync;
    private final SyncLocks locks;
    private final SyncListenerRegistry listeners;
    private final ApplicationContext context;
    private volatile boolean running;

    LifecycleCallbacks(SyncService sync, SyncLocks locks, SyncListenerRegistry listeners, ApplicationContext context) {
        this.sync = sync;
        this.locks = locks;
        this.listeners = listeners;
        this.context = context;
    }

    public static void main(String[] arguments) {
        Transcript.run(LifecycleCallbacks.class, LifecycleCallbacks::pauseTraffic);
        onOtherNode(other -> print("result", text(other.fetchLatest(PHASE).orElseThrow())));
    }

    @SyncListener(id = "phases", topic = "phase")
    void entered(String phase) {
        print("listener", phase);
    }

    @Override
    public void afterPropertiesSet() {
        write("initialized");
    }

    @Override
    public void start() {
        running = true;
        enter("started");
    }

    @Override
    public void run(ApplicationArguments arguments) {
        enter("runner");
    }

    @EventListener(ApplicationReadyEvent.class)
    void ready() {
        enter("ready");
    }

    private void pauseTraffic() {
        for (ReadinessState state : List.of(ReadinessState.REFUSING_TRAFFIC, ReadinessState.ACCEPTING_TRAFFIC)) {
            AvailabilityChangeEvent.publish(context, state);
            print("readiness", context.getBean(ApplicationAvailability.class).getReadinessState());
        }
    }

    @EventListener(ContextClosedEvent.class)
    void closing() {
        enter("closing");
    }

    @Override
    public void stop() {
        enter("stopped");
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void destroy() {
        enter("destroyed");
    }

    private void enter(String phase) {
        write(phase);
        if (listeners.isRunning("phases")) {
            await(phase, "listener");
        }
    }

    private void write(String phase) {
        printOutcome("write", () -> text(sync.send(PHASE, phase)));
        printOutcome("lock", () -> locks.withLock("phase", BOUND, grant -> phase + " " + grant.isValid()));
    }
}
