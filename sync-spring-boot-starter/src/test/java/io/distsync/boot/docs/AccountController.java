package io.distsync.boot.docs;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.web.SyncStream;
import java.security.Principal;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class AccountController {

    @SyncTopic("accounts")
    record Account(long credits, String internalNote) {}

    record Balance(long credits) {}

    private final SyncMap<Account> accounts;

    AccountController(SyncMap<Account> accounts) {
        this.accounts = accounts;
    }

    @GetMapping("/my-balance")
    SyncStream<Balance> myBalance(Principal user) {
        return SyncStream.ofEntry(accounts, user.getName()).map(account -> new Balance(account.credits()));
    }
}
