package io.distsync.benchmarks.postgres;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Counts the statements, commits and rollbacks that the driver sends in each second. It ignores the empty queries with
 * which a pool tests its connections.
 */
final class CountingDataSource extends DelegatingDataSource {

    private final long startNanos = System.nanoTime();
    private final Map<Long, Integer> counts = new ConcurrentHashMap<>();

    CountingDataSource(DataSource target) {
        super(target);
    }

    /** Returns the number of the current second. */
    long second() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }

    int count(long second) {
        return counts.getOrDefault(second, 0);
    }

    boolean hasCounted() {
        return !counts.isEmpty();
    }

    @Override
    public Connection getConnection() throws SQLException {
        return (Connection) counting(Connection.class, super.getConnection());
    }

    private Object counting(Class<?> type, Object target) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            String name = method.getName();
            if (name.equals("equals")) {
                return arguments[0] == proxy;
            }
            if (name.startsWith("execute") || name.equals("commit") || name.equals("rollback")) {
                counts.merge(second(), 1, Integer::sum);
            }
            try {
                Object result = method.invoke(target, arguments);
                Class<?> resultType = method.getReturnType();
                return Statement.class.isAssignableFrom(resultType) ? counting(resultType, result) : result;
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler);
    }
}
