package io.distsync.boot.internal.method;

import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Recognizes a transaction of Spring Batch's {@code ResourcelessTransactionManager}, for whose commit no rows wait. */
public final class ResourcelessTransactions {

    private static final String MANAGER =
            "org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager";

    private static final Set<String> DEMARCATIONS = Set.of(
            "org.springframework.transaction.support.TransactionTemplate.execute",
            "org.springframework.transaction.interceptor.TransactionAspectSupport.invokeWithinTransaction");

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", ResourcelessTransactions.class.getClassLoader());

    private ResourcelessTransactions() {}

    /** Keeps the answer for one transaction, because its locks and its caches must agree. */
    private record Verdict(boolean isResourceless) implements TransactionSynchronization {}

    /** Tests the active transaction. The manager stays bound while another one runs a transaction inside the step, and Spring does not name the current manager. */
    public static boolean isCurrent() {
        Map<Object, Object> resources = TransactionSynchronizationManager.getResourceMap();
        if (resources.keySet().stream()
                .noneMatch(key -> key.getClass().getName().equals(MANAGER))) {
            return false;
        }
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof Verdict known) {
                return known.isResourceless();
            }
        }
        boolean isResourceless =
                !(HAS_JDBC && resources.values().stream().anyMatch(ResourcelessTransactions::awaitsCommit))
                        && countScopes() <= 1;
        TransactionSynchronizationManager.registerSynchronization(new Verdict(isResourceless));
        return isResourceless;
    }

    private static boolean awaitsCommit(Object resource) {
        try {
            return resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null
                    && !holder.getConnection().getAutoCommit();
        } catch (SQLException | RuntimeException unknown) {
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
