package io.distsync.boot.docs;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import org.springframework.stereotype.Component;

@Component
class ShopSettings {

    @SyncTopic("shop-settings")
    record Settings(String currency, @JsonProperty("max") int maxItems) {

        Settings() { // The initial value.
            this("EUR", 20);
        }
    }

    private final DistributedSync<Settings> settings;

    ShopSettings(DistributedSync<Settings> settings) {
        this.settings = settings;
    }

    void limitItems(int maxItems) {
        settings.update(current -> new Settings(current.currency(), maxItems));
    }

    Settings current() {
        return settings.get();
    }
}
