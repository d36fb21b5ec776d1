package io.distsync.boot.docs;

import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.JobCounts;
import io.distsync.registry.balance.LoadBalancer;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

/** An example of docs/recipes/registry.md. */
@Service
class OrdersClient {

    private final RestClient http = RestClient.create();
    private final Balancer balancer;

    OrdersClient(SyncRegistry registry) {
        this.balancer =
                Balancer.of(registry.instances("orders")::all, LoadBalancer.powerOfTwoChoices(JobCounts.inProcess()));
    }

    String order(String id) {
        return balancer.call(instance -> http.get()
                .uri("http://{host}:{port}/orders/{id}", instance.host(), instance.port(), id)
                .retrieve()
                .requiredBody(String.class));
    }
}
