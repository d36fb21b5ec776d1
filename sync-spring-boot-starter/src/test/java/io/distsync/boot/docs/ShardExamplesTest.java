package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.SyncShards;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs the Spring examples of docs/recipes/shards.md. */
class ShardExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    static class Invoices {

        final Set<Integer> shards = ConcurrentHashMap.newKeySet();

        void sendDue(int shard) {
            shards.add(shard);
        }
    }

    @EnableScheduling
    static class Billing {

        private final Invoices invoices;
        private final SyncShardGroups groups;

        Billing(Invoices invoices, SyncShardGroups groups) {
            this.invoices = invoices;
            this.groups = groups;
        }

        @Scheduled(fixedDelayString = "${billing.interval}")
        @EachShard("tenants")
        void sendInvoices() {
            invoices.sendDue(groups.current().index());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Routing {

        @Bean
        Balancer tenantOwners(SyncRegistry registry, SyncShardGroups groups) {
            ShardGroup tenants = groups.group("tenants");
            return Balancer.of(registry.instances("billing")::all, tenants.loadBalancer());
        }
    }

    @Test
    void scheduledMethodVisitsEachShardAndCallsReachTheOwner() {
        nodes.contexts()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncShardsAutoConfiguration.class,
                        SyncRegistrationAutoConfiguration.class))
                .withPropertyValues(
                        "sync.shards.groups.tenants.count=64",
                        "billing.interval=5",
                        "spring.application.name=billing",
                        "sync.registry.register=true",
                        "sync.registry.host=127.0.0.1")
                .withBean(Invoices.class)
                .withUserConfiguration(Billing.class, Routing.class)
                .run(context -> eventually().untilAsserted(() -> {
                    assertThat(context.getBean(Invoices.class).shards).hasSize(64);
                    assertThat(context.getBean(Balancer.class).choose("tenant-42"))
                            .isEqualTo(context.getBean(SyncOwnRegistration.class)
                                    .current()
                                    .instance());
                    try (SyncShards other = SyncShards.using(nodes.node())) {
                        assertThat(other.observe("tenants").owners())
                                .isEqualTo(context.getBean(SyncShardGroups.class)
                                        .group("tenants")
                                        .whenLoaded()
                                        .join()
                                        .owners())
                                .hasSize(64);
                    }
                }));
    }

    @Test
    void eachTenantIsBilledInItsShard() {
        try (LoggedWork billed = new LoggedWork(TenantBilling.class)) {
            nodes.contexts()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncShardsAutoConfiguration.class))
                    .withPropertyValues("sync.shards.groups.tenants.count=64")
                    .withBean(TenantBilling.class)
                    .run(context -> {
                        ShardGroup tenants =
                                context.getBean(SyncShardGroups.class).group("tenants");
                        eventually().until(() -> tenants.owned().size() == 64);

                        context.getBean(TenantBilling.class).sendInvoices();

                        assertThat(billed.lines()).hasSize(3).contains("Sending the due invoices of tenant-2");
                    });
        }
    }
}
