package io.distsync.console;

import static org.springframework.security.config.Customizer.withDefaults;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.SyncJob;
import io.distsync.job.JobRun;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;

/** A node with the console behind Spring Security. The user olga may act, and the user victor may only read. */
@EnableAutoConfiguration
@Import({Ledger.class, CuttingProxy.class, TextCodec.class, ConsoleNode.Mailer.class})
@EnableConfigurationProperties({ConsoleNode.Texts.class, ConsoleNode.Sockets.class})
class ConsoleNode {

    private static final String POLICY = "default-src 'self'; frame-ancestors 'none'";

    @ConfigurationProperties("pool.texts")
    record Texts(@Nullable String greeting, @Nullable String footer) {}

    /** No {@code LiveProperties} follows this bean. */
    @ConfigurationProperties("pool.sockets")
    record Sockets(int count) {}

    static class Mailer {

        final LiveProperties<Texts> texts;

        @Value("${pool.sender:shop}")
        String sender = "";

        Mailer(LiveProperties<Texts> texts) {
            this.texts = texts;
        }
    }

    static ConfigurableApplicationContext start(String host, int redisPort, String... settings) {
        return new SpringApplicationBuilder(ConsoleNode.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.config.name=none", // The settings of the sample do not apply.
                        "spring.config.import=optional:sync:",
                        "spring.application.name=shop",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redisPort,
                        "spring.data.redis.repositories.enabled=false",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "sync.mode=redis",
                        "sync.timeout=20s",
                        "sync.config.prefixes=pool",
                        "test.security=true",
                        "management.endpoints.web.exposure.include=syncconsole,syncadmin,syncconfig,syncbackup",
                        "management.endpoint.syncadmin.access=unrestricted",
                        "management.endpoint.syncadmin.show-values=when-authorized",
                        "management.endpoint.syncadmin.roles=OPERATOR",
                        "management.endpoint.syncconfig.access=unrestricted",
                        "management.endpoint.syncconfig.show-values=when-authorized",
                        "management.endpoint.syncbackup.access=unrestricted")
                .run(Stream.concat(Stream.of("HOSTNAME=" + host), Stream.of(settings))
                        .map("--"::concat)
                        .toArray(String[]::new));
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http, Environment environment) {
        http.headers(headers -> headers.contentSecurityPolicy(policy -> policy.policyDirectives(POLICY)));
        http.authorizeHttpRequests(requests -> {
            requests.requestMatchers(HttpMethod.POST).hasRole("OPERATOR");
            requests.anyRequest().authenticated();
        });
        http.httpBasic(withDefaults());
        switch (environment.getProperty("test.csrf", "session")) {
            case "spa" -> http.csrf(CsrfConfigurer::spa);
            case "cookie" ->
                http.csrf(csrf -> csrf.csrfTokenRepository(CookieCsrfTokenRepository.withHttpOnlyFalse()))
                        .sessionManagement(sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS));
            default -> http.formLogin(withDefaults());
        }
        return http.build();
    }

    @Bean
    InMemoryUserDetailsManager users() {
        return new InMemoryUserDetailsManager(
                User.withUsername("olga")
                        .password("{noop}secret")
                        .roles("OPERATOR")
                        .build(),
                User.withUsername("victor")
                        .password("{noop}secret")
                        .roles("VIEWER")
                        .build());
    }

    @Bean
    Parcels parcels() {
        return new Parcels();
    }

    /** The job runs only on request, and always fails. */
    @SyncJob(name = "settle-payments", cron = "0 0 0 29 2 *", zone = "UTC")
    void settle(JobRun run) {
        throw new IllegalStateException("the bank has refused attempt " + run.attempt());
    }
}
