package io.distsync.boot.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;

/** Applies the timeout of a Spring transaction to each statement that the backend creates on its connection. */
record TimedConnection(Connection target, ObservedTransaction owner) implements InvocationHandler {

    static Connection of(ObservedTransaction owner) {
        return (Connection) Proxy.newProxyInstance(
                TimedConnection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                new TimedConnection(owner.connection(), owner));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
        if (result instanceof Statement statement) {
            try {
                owner.applyTimeout(statement);
            } catch (SQLException | RuntimeException e) {
                JdbcUtils.closeStatement(statement);
                throw e;
            }
        }
        return result;
    }
}
