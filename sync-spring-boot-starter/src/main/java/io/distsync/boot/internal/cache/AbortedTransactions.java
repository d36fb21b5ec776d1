package io.distsync.boot.internal.cache;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ClassUtils;

/**
 * Recognizes a transaction that PostgreSQL has aborted because a statement has failed. The server answers its commit with
 * a rollback, and Spring reports success. The driver is optional, so this class calls it through reflection.
 */
final class AbortedTransactions {

    private static final Logger log = LoggerFactory.getLogger(AbortedTransactions.class);

    private static final String DRIVER_CONNECTION = "org.postgresql.core.BaseConnection";
    private static final String SPRING_JDBC = "org.springframework.jdbc.datasource.JdbcTransactionObjectSupport";
    private static final @Nullable Method STATE = findState();

    private AbortedTransactions() {}

    private static @Nullable Method findState() {
        ClassLoader loader = AbortedTransactions.class.getClassLoader();
        return ClassUtils.isPresent(DRIVER_CONNECTION, loader) && ClassUtils.isPresent(SPRING_JDBC, loader)
                ? ClassUtils.getMethodIfAvailable(
                        ClassUtils.resolveClassName(DRIVER_CONNECTION, loader), "getTransactionState")
                : null;
    }

    /** Returns whether the transaction is aborted or its connection is broken. The driver answers without a round trip. */
    static boolean isAborted(DefaultTransactionStatus status) {
        if (STATE == null
                || !(status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc)
                || !jdbc.hasConnectionHolder()) {
            return false;
        }
        try {
            Connection connection = jdbc.getConnectionHolder().getConnection();
            Class<?> type = STATE.getDeclaringClass();
            return connection.isWrapperFor(type)
                    && STATE.invoke(connection.unwrap(type)) instanceof Enum<?> state
                    && state.name().equals("FAILED");
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            // The commit reports a broken connection.
            log.debug("Reading the state of a transaction failed", e);
            return true;
        }
    }

    static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            hints.reflection()
                    .registerTypeIfPresent(loader, DRIVER_CONNECTION, MemberCategory.INVOKE_PUBLIC_METHODS)
                    .registerTypeIfPresent(loader, SPRING_JDBC);
        }
    }
}
