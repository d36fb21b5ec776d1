package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import java.util.Optional;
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
    @ConditionalOnMissingBean
    SyncTransactions syncTransactions(
            SyncService service,
            ObjectProvider<JdbcSyncBackend> jdbc,
            ObjectProvider<LocalSyncBackend> local,
            ApplicationContext context) {
        Optional<Participation.Factory> factory = jdbc.stream()
                .filter(service::uses)
                .<Participation.Factory>map(
                        backend -> transaction -> Participation.inDatabase(service, backend, transaction))
                .findAny()
                .or(() -> local.stream()
                        .filter(backend -> context.containsBean(TEST_STORE) && service.uses(backend))
                        .<Participation.Factory>map(
                                backend -> transaction -> Participation.inMemory(service, backend, transaction))
                        .findAny());
        return () -> {
            Participation.Factory found = factory.orElseThrow(() -> otherMode(service));
            return ObservedTransaction.current().join(found);
        };
    }

    private static IllegalStateException otherMode(SyncService service) {
        String store = service.status().backend().name();
        return new IllegalStateException(
                store.equals("jdbc")
                        ? "the SyncService does not use a JdbcSyncBackend bean; declare that bean, and forward unwrap() in any wrapper"
                        : "joined commits need sync.mode=jdbc, but the SyncService uses the store '" + store
                                + "'; set that mode, or annotate a test with @AutoConfigureSync");
    }
}
