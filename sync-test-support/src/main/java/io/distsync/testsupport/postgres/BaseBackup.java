package io.distsync.testsupport.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/** Copies a running server with the low-level backup functions, because the bundled build has no pg_basebackup. */
final class BaseBackup {

    /** The standby streams the log, and the other files belong to the running server. */
    private static final Set<String> OMITTED = Set.of("pg_wal", "pg_replslot", "pg_dynshmem", "postmaster.pid");

    private BaseBackup() {}

    /** Writes the data directory of a standby. */
    static void copy(PostgresServer primary, Path source, Path target) {
        boolean renamed = primary.majorVersion() >= 15;
        try (Connection connection = primary.dataSource("postgres").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(renamed ? "SELECT pg_backup_start('', true)" : "SELECT pg_start_backup('', true, false)");
            copy(source, target);
            try (ResultSet label = statement.executeQuery(
                    "SELECT labelfile FROM " + (renamed ? "pg_backup_stop(false)" : "pg_stop_backup(false, false)"))) {
                label.next();
                Files.writeString(target.resolve("backup_label"), label.getString(1));
            }
            Files.createFile(target.resolve("standby.signal"));
        } catch (SQLException e) {
            throw new IllegalStateException("cannot copy " + primary, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(Path source, Path target) throws IOException {
        boolean omitted = OMITTED.contains(source.getFileName().toString());
        if (omitted && !Files.isDirectory(source)) {
            return;
        }
        try {
            Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
        } catch (NoSuchFileException e) {
            return; // The server has deleted the file, and recovery repeats that.
        }
        for (Path child : Programs.list(source).toList()) {
            if (!omitted || child.toString().endsWith(".history")) {
                copy(child, target.resolve(child.getFileName()));
            }
        }
    }
}
