package io.distsync.boot.jdbc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Qualifies the {@code DataSource} bean that leads to the database of PostgreSQL mode. It takes precedence over the primary data
 * source, but not over {@code sync.jdbc.url}.
 *
 * <p>The backend copies the settings of a HikariCP pool and opens its own connections. From any other pool, it borrows up
 * to {@code sync.jdbc.connections} plus four connections and keeps two, so the application should not use that pool.
 * Declare such a bean with {@code @Bean(defaultCandidate = false)}.
 */
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface SyncDataSource {}
