package io.distsync.boot.internal.event;

import io.distsync.event.SqlReadModel;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Gives Spring's transactions to each {@link SqlReadModel} that was created with only a data source. A {@code
 * JdbcTemplate} in its handler would otherwise use another connection, and commit without the checkpoint.
 */
public final class ReadModelTransactions implements BeanPostProcessor {

    private final ObjectProvider<PlatformTransactionManager> managers;

    public ReadModelTransactions(ObjectProvider<PlatformTransactionManager> managers) {
        this.managers = managers;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        ProjectionLifecycle.processingOf(bean)
                .ifPresent(work -> work.useTransactions(source -> SpringSqlTransactions.select(source, candidates())));
        return bean;
    }

    /** Prefers the primary manager, because {@code @Transactional} methods use it. */
    private Stream<PlatformTransactionManager> candidates() {
        return Stream.concat(Stream.ofNullable(managers.getIfUnique()), managers.orderedStream());
    }

    /** Registers the getters through which {@link SpringSqlTransactions} finds the data source of a manager. */
    public static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            for (String manager : List.of(
                    "org.springframework.jdbc.datasource.DataSourceTransactionManager",
                    "org.springframework.orm.jpa.JpaTransactionManager",
                    "org.springframework.orm.jpa.hibernate.HibernateTransactionManager")) {
                hints.reflection()
                        .registerTypeIfPresent(
                                classLoader,
                                manager,
                                type -> type.withMethod("getDataSource", List.of(), ExecutableMode.INVOKE));
            }
        }
    }
}
