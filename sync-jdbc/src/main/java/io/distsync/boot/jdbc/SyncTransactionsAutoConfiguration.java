package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.InvalidationOutbox;
import io.distsync.boot.autoconfigure.job.JobTransactions;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** Auto-configuration for {@link SyncTransactions}. It applies in every mode, so that an application starts in each of them. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnClass(ConnectionHolder.class)
@ConditionalOnBean(SyncService.class)
public final class SyncTransactionsAutoConfiguration {

    /** The name of the {@code SyncTestStore} bean. Its class needs {@code spring-test}. */
    private static final String TEST_STORE = "syncTestStore";

    @Bean
    static TransactionObserver.Installer syncTransactionObserverInstaller() {
        return new TransactionObserver.Installer();
    }

    @Bean
    @ConditionalOnBean(JdbcSyncBackend.class)
    @ConditionalOnMissingBean
    InvalidationOutbox syncInvalidationOutbox(SyncService service, ObjectProvider<JdbcSyncBackend> jdbc) {
        return new JdbcInvalidationOutbox(jdbc.stream().filter(service::uses).findAny());
    }

    @Bean
    @ConditionalOnMissingBean
    SyncTransactions syncTransactions(JoinedStore syncJoinedStore) {
        return new DefaultSyncTransactions(syncJoinedStore.service(), syncJoinedStore.factory());
    }

    @Bean
    @ConditionalOnMissingBean
    JobTransactions syncJobTransactions(JoinedStore syncJoinedStore) {
        return new JoinedJobs(syncJoinedStore);
    }

    @Bean
    @ConditionalOnMissingBean
    JoinedStore syncJoinedStore(
            SyncService service,
            ObjectProvider<JdbcSyncBackend> jdbc,
            ObjectProvider<LocalSyncBackend> local,
            ApplicationContext context) {
        for (JdbcSyncBackend backend : jdbc) {
            if (service.uses(backend)) {
                return new JoinedStore(service, owner -> Participation.inDatabase(service, backend, owner));
            }
        }
        for (LocalSyncBackend backend : local) {
            if (service.uses(backend) && context.containsBean(TEST_STORE)) {
                return new JoinedStore(service, owner -> Participation.inMemory(service, backend, owner));
            }
        }
        return new JoinedStore(service, null);
    }
}
