package io.distsync.cluster;

import io.distsync.sample.SampleApplication;
import io.lettuce.core.resource.ClientResources;
import io.netty.resolver.DefaultAddressResolverGroup;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;

/** Runs the sample as a node of the cluster. */
public final class NodeMain {

    private NodeMain() {}

    public static void main(String[] args) {
        Lifeline.follow(() -> {});
        try {
            SpringApplication.from(SampleApplication::main)
                    .with(JdkResolver.class)
                    .run(args);
        } catch (RuntimeException | Error e) {
            // Spring Boot's handler prints the failure unless it is already in the log.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            System.exit(1);
        }
    }

    /** Replaces Netty's DNS client, which would bind UDP ports on all interfaces. */
    static final class JdkResolver implements ClientResourcesBuilderCustomizer {

        @Override
        public void customize(ClientResources.Builder builder) {
            builder.addressResolverGroup(DefaultAddressResolverGroup.INSTANCE);
        }
    }
}
