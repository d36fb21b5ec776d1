package io.distsync.boot.docs;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import org.springframework.stereotype.Component;

@Component
class Accounts {

    static final Topic<Long> ACCOUNTS = Topic.of("accounts", Long.class).withInitial(() -> 0L);

    private final SyncMap<Long> accounts;

    Accounts(SyncService service) {
        this.accounts = service.map(ACCOUNTS);
    }

    long deposit(String owner, long amount) {
        return accounts.update(owner, balance -> balance + amount).value();
    }

    void setBalance(String owner, long balance) {
        accounts.put(owner, balance);
    }

    long balance(String owner) {
        return accounts.get(owner).map(Versioned::value).orElse(0L);
    }

    void remove(String owner) {
        accounts.remove(owner);
    }
}
