package io.distsync.boot.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Opens connections to one database. */
interface Connector {

    /** Opens a connection. Without a user name, the connector uses its own credentials. */
    Connection connect(@Nullable String username, @Nullable String password) throws SQLException;

    /** Returns a connector that requests each connection from the data source. */
    static Connector of(DataSource source) {
        return (username, password) ->
                username == null ? source.getConnection() : source.getConnection(username, password);
    }
}
