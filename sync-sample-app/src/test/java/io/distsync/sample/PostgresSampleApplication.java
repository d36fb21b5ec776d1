package io.distsync.sample;

import io.distsync.testsupport.postgres.PostgresServer;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;

/**
 * Runs the sample in PostgreSQL mode on an embedded PostgreSQL, for {@code spring-boot:test-run}. The server listens on loopback. It
 * ends with this JVM, and its data is then deleted.
 */
public final class PostgresSampleApplication {

    private PostgresSampleApplication() {}

    public static void main(String[] args) {
        String url = PostgresServer.builder().durable().start().url("postgres");
        System.setProperty("sync.mode", "jdbc");
        System.setProperty("spring.datasource.url", url);
        System.setProperty("logging.config", "classpath:logback-of-spring-boot.xml");
        SpringApplication.run(SampleApplication.class, args);
        LoggerFactory.getLogger(PostgresSampleApplication.class).info("Further nodes can use the database at {}", url);
    }
}
