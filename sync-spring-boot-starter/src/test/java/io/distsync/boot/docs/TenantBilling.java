package io.distsync.boot.docs;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncShardGroups;
import io.distsync.shard.Shard;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** An example of docs/recipes/shards.md. */
@Component
class TenantBilling {

    private static final Logger log = LoggerFactory.getLogger(TenantBilling.class);

    private final SyncShardGroups groups;

    TenantBilling(SyncShardGroups groups) {
        this.groups = groups;
    }

    @Scheduled(fixedDelay = 1_000)
    @EachShard("tenants")
    public void sendInvoices() {
        Shard shard = groups.current();
        for (String tenant : List.of("tenant-1", "tenant-2", "tenant-3")) {
            if (shard.contains(tenant)) {
                log.info("Sending the due invoices of {}", tenant); // your work
            }
        }
    }
}
