package io.distsync.sample;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Entry point of the sample. */
@SpringBootApplication(proxyBeanMethods = false)
@ConfigurationPropertiesScan
public class SampleApplication {

    private static final Logger log = LoggerFactory.getLogger(SampleApplication.class);

    public static void main(String[] args) {
        SpringApplication.run(SampleApplication.class, args);
    }

    /**
     * Gives the library the name of this node. The library calls a process {@code application@host:pid} and takes the host
     * from {@code HOSTNAME}, so each node gets its own host name, as in a container. A generated name is chosen once, here.
     */
    @Bean
    static BeanFactoryPostProcessor nodeName(ConfigurableEnvironment environment) {
        return beans -> {
            String node = Binder.get(environment)
                    .bindOrCreate("sample", SampleProperties.class)
                    .node();
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource("nodeName", Map.of("sample.node", node, "HOSTNAME", node)));
        };
    }

    /** Logs the URL to open, because the command that runs the sample does not return. */
    @EventListener
    void ready(ApplicationReadyEvent event) {
        ApplicationContext context = event.getApplicationContext();
        log.info(
                "Open http://{}:{} in a browser. Ctrl-C stops this node.",
                context.getBean(SampleProperties.class).host(),
                context.getEnvironment().getProperty("local.server.port"));
    }
}
