package io.distsync.boot.autoconfigure.lock;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Ties locks to the caller's transaction if Spring's transaction support is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(TransactionSynchronizationManager.class)
class CallerTransactionsConfiguration {

    @Bean
    CallerTransactions syncCallerTransactions() {
        return new CallerTransactions();
    }
}
