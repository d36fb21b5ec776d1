package io.distsync.boot.internal.method;

import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Recognizes a transaction of Spring Batch's {@code ResourcelessTransactionManager}, for whose commit no rows wait. */
final class ResourcelessTransactions {

    private static final String MANAGER =
            "org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager";

    private static final Set<String> DEMARCATIONS = Set.of(
            "org.springframework.transaction.support.TransactionTemplate.execute",
            "org.springframework.transaction.interceptor.TransactionAspectSupport.invokeWithinTransaction");

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", ResourcelessTransactions.class.getClassLoader());

    private ResourcelessTransactions() {}

    /** The manager stays bound while another one runs a transaction inside the step, and Spring does not name the current manager. */
    static boolean isCurrent() {
        Map<Object, Object> resources = TransactionSynchronizationManager.getResourceMap();
        return resources.keySet().stream()
                        .anyMatch(key -> key.getClass().getName().equals(MANAGER))
                && !(HAS_JDBC && resources.values().stream().anyMatch(ResourcelessTransactions::awaitsCommit))
                && countScopes() <= 1;
    }

    private static boolean awaitsCommit(Object resource) {
        try {
            return resource instanceof ConnectionHolder holder
                    && !holder.getConnection().getAutoCommit();
        } catch (SQLException | IllegalArgumentException unknown) {
            return true;
        }
    }

    private static long countScopes() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> DEMARCATIONS.contains(frame.getClassName() + "." + frame.getMethodName()))
                        .count());
    }
}
