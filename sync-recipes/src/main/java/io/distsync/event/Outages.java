package io.distsync.event;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.ConflictException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Distinguishes the failures of a store or database from the failures that an event causes. */
final class Outages {

    /** The SQLSTATE classes for connections, rollbacks, exhausted resources and operator intervention, and PostgreSQL's timeouts for locks and idle transactions. */
    private static final List<String> SQL_STATES = List.of("08", "40", "53", "57", "55P03", "25P03");

    private static final int MAX_CAUSES = 20;

    private Outages() {}

    /** Returns whether the same call may succeed later. */
    static boolean isOutage(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(Outages::isTransient);
    }

    private static boolean isTransient(Throwable failure) {
        if (failure instanceof SQLException sql) {
            return sql instanceof SQLTransientException
                    || sql instanceof SQLRecoverableException
                    || SQL_STATES.stream().anyMatch(String.valueOf(sql.getSQLState())::startsWith);
        }
        return failure.getClass() == NotAppliedException.class
                || failure instanceof BackendUnavailableException
                || failure instanceof DeadlineExceededException
                || failure instanceof OutcomeUnknownException
                || failure instanceof ServiceClosedException
                || failure instanceof ConflictException
                || failure instanceof OutOfMemoryError;
    }
}
