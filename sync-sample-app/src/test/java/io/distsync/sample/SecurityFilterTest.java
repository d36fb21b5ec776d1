package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api.Response;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@ServerTest
@FullBuildTest
class SecurityFilterTest {

    @LocalServerPort
    private int port;

    @ParameterizedTest
    @ValueSource(strings = {"/", "/app.js", "/app.css", "/favicon.svg", "/api/state", "/nothing", "/actuator/health"})
    void everyResponseHasSecurityHeaders(String path) {
        Response response = new Api(port).get(path);

        assertThat(response.header("Content-Security-Policy"))
                .startsWith("default-src 'none'; ")
                .contains("frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(response.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(response.header("X-Frame-Options")).isEqualTo("DENY");
        assertThat(response.header("Referrer-Policy")).isEqualTo("no-referrer");
        assertThat(response.header("Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/app.js", "/app.css", "/favicon.svg"})
    void pageLoadsNoExternalResources(String path) {
        assertThat(new Api(port).get(path).text().replace("http://www.w3.org/2000/svg", ""))
                .doesNotContain("//cdn")
                .doesNotContain("http://")
                .doesNotContain("https://")
                .doesNotContain("@import");
    }

    @ParameterizedTest
    @ValueSource(strings = {"same-origin", "none"})
    void sameOriginChangesAreAccepted(String site) {
        Response response = new Api(port).call("POST", "/api/state/increment", null, "Sec-Fetch-Site", site);

        assertThat(response.status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site"})
    void otherSitesCanLinkButNotWrite(String site) {
        Api api = new Api(port);

        assertThat(api.call("GET", "/", null, "Sec-Fetch-Site", site).status()).isEqualTo(200);
        assertThat(api.call("DELETE", "/api/state", null, "Sec-Fetch-Site", site)
                        .status())
                .isEqualTo(403);
    }
}
