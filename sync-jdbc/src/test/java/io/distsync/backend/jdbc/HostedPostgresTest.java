package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.RecipePass;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs every recipe on a local server with the roles and settings of a hosted service. No service offers a superuser. */
@ServerTest
class HostedPostgresTest {

    enum Profile {
        AMAZON_RDS_AND_AURORA("idle_in_transaction_session_timeout=1d"),
        CLOUD_SQL(""),
        AZURE("max_connections=50 superuser_reserved_connections=15"),
        NEON("fsync=off idle_in_transaction_session_timeout=5min");

        private final String settings;

        Profile(String settings) {
            this.settings = settings;
        }

        PostgresServer start() {
            PostgresServer.Builder builder = PostgresServer.builder();
            Pattern.compile("(\\w+)=(\\w+)")
                    .matcher(settings)
                    .results()
                    .forEach(each -> builder.setting(each.group(1), each.group(2)));
            return builder.start();
        }
    }

    @ParameterizedTest
    @EnumSource
    @FullBuildTest
    void recipesWork(Profile profile) {
        try (PostgresServer server = profile.start()) {
            createCustomer(server);
            runRecipes(server);
        }
    }

    @Test
    void recipesWorkOnSupabaseWithoutOpeningTheStoreToItsApi() {
        try (PostgresServer server = PostgresServer.start()) {
            createCustomer(server);
            server.execute("postgres", """
                    CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE service_role BYPASSRLS; CREATE ROLE chosen;
                    SET ROLE customer;
                    ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon, authenticated, service_role, chosen;
                    ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON FUNCTIONS TO anon, authenticated, service_role;
                    CREATE FUNCTION sync_now(integer) RETURNS integer LANGUAGE sql AS 'SELECT 1';
                    CREATE TABLE sync_orders (id integer)""");

            runRecipes(server);

            String grantees =
                    "SELECT string_agg(DISTINCT grantee, ' ' ORDER BY grantee) FROM information_schema.table_privileges WHERE table_schema = 'public' AND table_name ";
            assertThat(server.query("postgres", grantees + "<> 'sync_orders'")).isEqualTo("chosen customer");
            assertThat(server.query("postgres", grantees + "= 'sync_orders'")).contains("anon");
            String functions =
                    "SELECT string_agg(oid::regprocedure::text, ' ') FROM pg_proc WHERE proname ~ '^sync_' AND ";
            assertThat(server.query("postgres", functions + "has_function_privilege('anon', oid, 'EXECUTE')"))
                    .isEqualTo("sync_now(integer)");
            assertThat(server.query("postgres", functions + "has_function_privilege('chosen', oid, 'EXECUTE')"))
                    .isEqualTo(server.query("postgres", functions + "true"));
        }
    }

    private static void createCustomer(PostgresServer server) {
        server.execute(
                "postgres", "CREATE USER customer CREATEDB CREATEROLE; GRANT CREATE ON SCHEMA public TO customer");
    }

    private static void runRecipes(PostgresServer server) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url("postgres"));
        source.setUser("customer");
        RecipePass.run(() -> {
            JdbcSyncBackend backend = JdbcSyncBackend.builder(source).build();
            backend.connect();
            return backend;
        });
    }
}
