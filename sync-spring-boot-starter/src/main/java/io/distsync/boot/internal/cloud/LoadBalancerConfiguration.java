package io.distsync.boot.internal.cloud;

import io.distsync.boot.internal.ConditionalOnFlag;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.annotation.Configuration;

/** Supplies instances to Spring Cloud LoadBalancer if it is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(ServiceInstanceListSupplier.class)
@ConditionalOnFlag(value = "sync.registry.loadbalancer.enabled", matchIfMissing = true)
@LoadBalancerClients(defaultConfiguration = SupplierConfiguration.class)
public class LoadBalancerConfiguration {}
