package io.distsync.startup;

import io.distsync.SyncService;
import io.distsync.SyncTopic;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** An empty web application that declares a shared state if the starter is present. It exits as soon as it is ready. */
@SpringBootApplication(proxyBeanMethods = false)
public class StateOnlyApplication {

    static final String RESULT = "Processor milliseconds until ready: ";

    @SyncTopic("visits")
    record Visits(int count) {}

    @Component
    @ConditionalOnClass(name = "io.distsync.SyncService")
    record Counter(SyncService service) {}

    public static void main(String[] args) {
        ConfigurableApplicationContext context = SpringApplication.run(
                StateOnlyApplication.class, "--server.address=127.0.0.1", "--server.port=0", "--sync.mode=local");
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        System.out.println(RESULT + used.toMillis());
        context.close();
    }
}
