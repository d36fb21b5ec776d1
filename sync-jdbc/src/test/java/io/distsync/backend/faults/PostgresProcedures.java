package io.distsync.backend.faults;

import static io.distsync.backend.faults.PostgresDeployment.DATABASE;
import static io.distsync.backend.faults.PostgresDeployment.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.jdbc.JdbcSetupException;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import io.distsync.testsupport.postgres.PostgresVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** The steps of the rows of {@link PostgresProceduresTest}. */
final class PostgresProcedures {
    private static final List<String> TABLES = List.of(
            "sync.sync_store",
            "sync.sync_log",
            "sync.sync_entry",
            "sync.sync_fence",
            "sync.sync_topic",
            "sync.sync_staged");

    private final PostgresDeployment shop;
    private final ManualCommands manual;

    PostgresProcedures(PostgresDeployment shop, ManualCommands manual) {
        this.shop = shop;
        this.manual = manual;
    }

    void rollingUpdate() {
        shop.startAll();
        shop.restartOneByOne();
    }

    /** The build has one minor version of each server, so this row installs none. */
    void restart() {
        PostgresServer server = shop.startAll();
        server.execute(DATABASE, next("CHECKPOINT"));
        server.stop();
        server.restart();
    }

    void switchOver() {
        PostgresServer primary = shop.startServer(PostgresServer.builder());
        PostgresServer standby = shop.startStandby(primary, Replication.ASYNCHRONOUS);
        shop.startOn(standby, primary);

        assertThat(primary.query(DATABASE, next("SELECT state"))).isEqualTo("streaming");
        primary.stop();
        promote(standby);
    }

    void failOver() {
        PostgresServer primary = shop.startServer(PostgresServer.builder());
        PostgresServer standby = shop.startStandby(primary, Replication.SYNCHRONOUS);
        standby.execute(DATABASE, "ALTER SYSTEM SET synchronous_standby_names = '*'");
        standby.execute(DATABASE, "SELECT pg_reload_conf()");
        shop.startOn(primary, standby);

        primary.kill();
        promote(standby);
        standby.execute(DATABASE, next("ALTER SYSTEM"));
        standby.execute(DATABASE, next("SELECT pg_reload_conf"));
    }

    private void promote(PostgresServer standby) {
        assertThat(standby.query(DATABASE, next("SELECT pg_promote"))).isEqualTo("t");
    }

    void restoreIntoTheRunningServer() {
        PostgresServer server = shop.startAll();
        backUpAndRestore(server, server);
    }

    void restoreIntoANewServer() {
        backUpAndRestore(shop.startAll(), shop.startServer(PostgresServer.builder()));
    }

    private void backUpAndRestore(PostgresServer source, PostgresServer target) {
        long backupBegan = System.nanoTime();
        shop.run(source, next("pg_dump"));
        shop.awaitWork();

        shop.stopAll();
        target.execute(DATABASE, next("SELECT clock_timestamp"));
        shop.run(target, next("pg_restore"));
        shop.history().permitLoss(backupBegan, System.nanoTime());
        shop.startOn(target);
    }

    void restoreAFile() {
        PostgresServer server = shop.startAll();
        try {
            BackupProcedures.backUpAndRestore(shop, () -> {
                server.execute(DATABASE, "CREATE SCHEMA restored AUTHORIZATION shop");
                shop.useSchema("restored");
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void upgrade() {
        PostgresServer old = shop.startServer(PostgresServer.builder().version(PostgresVersion.OLDEST));
        PostgresServer target = shop.startServer(PostgresServer.builder().version(PostgresVersion.NEWEST));
        shop.startOn(old);

        shop.stopAll();
        shop.run(old, next("pg_dump"));
        shop.run(target, next("pg_restore"));
        old.stop();
        shop.startOn(target);
    }

    void rotateCredentials() {
        PostgresServer server = shop.startAll();
        server.execute(DATABASE, next("CREATE ROLE"));
        shop.useLogin("shop_2", "second");
        shop.restartOneByOne();
        server.execute(DATABASE, next("ALTER ROLE"));
        server.restart(); // no step of the manual; it shows that the nodes can still connect
    }

    void renameSchema() {
        PostgresServer server = shop.startAll();
        shop.stopAll();
        server.execute(DATABASE, next("ALTER SCHEMA"));
        shop.useSchema("store");
        assertThatThrownBy(() -> shop.settings("early").openBackend()).isInstanceOf(JdbcSetupException.class);

        server.execute(DATABASE, next("SET search_path") + ";" + PostgresScript.text());
        shop.start(NODES);
    }

    /** Each restore returns to the same dump, so a repeated token or version would show. */
    void restoreWhileTheNodesRun() {
        PostgresServer server = shop.startAll();
        long backupBegan = System.nanoTime();
        shop.run(server, "pg_dump --format=custom --file=shop.dump shop");
        shop.history().permitFailuresDuring(() -> {
            for (String options : List.of("--clean --single-transaction", "--clean", "--clean --jobs=4")) {
                shop.awaitWork();
                shop.run(server, "pg_restore --exit-on-error --dbname=shop " + options + " shop.dump");
            }
            for (String options : List.of("--data-only", "--data-only --jobs=4")) {
                shop.awaitWork();
                server.execute(DATABASE, "TRUNCATE " + String.join(", ", TABLES));
                shop.run(server, "pg_restore --exit-on-error --dbname=shop " + options + " shop.dump");
            }
            shop.awaitWork();
        });
        shop.history().permitLoss(backupBegan, System.nanoTime());
    }

    /** A published table refuses updates and deletes unless it has a replica identity. */
    void publishAndRewriteTheTables() {
        PostgresServer server = shop.startServer(PostgresServer.builder().setting("wal_level", "logical"));
        server.execute(DATABASE, "CREATE PUBLICATION everything FOR ALL TABLES");
        shop.startOn(server);
        server.execute(DATABASE, "VACUUM FULL " + String.join(", ", TABLES));
        for (String table : TABLES) { // the load alone does not write to every table
            server.execute(DATABASE, "DELETE FROM " + table + " WHERE false");
        }
    }

    private String next(String beginning) {
        return manual.next(beginning).line();
    }
}
