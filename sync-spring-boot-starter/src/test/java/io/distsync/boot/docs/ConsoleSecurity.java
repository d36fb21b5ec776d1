package io.distsync.boot.docs;

import static org.springframework.security.config.Customizer.withDefaults;

import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/** The manual's rules for the console. {@code ConsoleDeploymentTest} runs them. */
public class ConsoleSecurity {

    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        EndpointRequest.EndpointRequestMatcher endpoints = EndpointRequest.toAnyEndpoint();
        http.authorizeHttpRequests(requests -> {
            requests.requestMatchers(EndpointRequest.to("health")).permitAll();
            requests.requestMatchers(endpoints.withHttpMethod(HttpMethod.GET)).hasAnyRole("VIEWER", "OPERATOR");
            requests.requestMatchers(endpoints).hasRole("OPERATOR");
            requests.anyRequest().authenticated();
        });
        return http.formLogin(withDefaults()).httpBasic(withDefaults()).build();
    }
}
