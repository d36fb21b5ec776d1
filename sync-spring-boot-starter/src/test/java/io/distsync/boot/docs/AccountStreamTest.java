package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.distsync.SyncMap;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.AccountController.Account;
import io.distsync.boot.web.SyncStreamAutoConfiguration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.converter.autoconfigure.HttpMessageConvertersAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;

/** Runs the example in docs/state/browser-security.md. */
class AccountStreamTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncStreamAutoConfiguration.class,
                    JacksonAutoConfiguration.class,
                    HttpMessageConvertersAutoConfiguration.class,
                    WebMvcAutoConfiguration.class))
            .withPropertyValues("sync.timeout=60s")
            .withBean(SyncBackend.class, nodes::connect)
            .withBean(AccountController.class);

    @Test
    void userReceivesOnlyTheBalanceOfTheOwnAccount() {
        SyncMap<Account> accounts = nodes.node().map(Account.class);
        accounts.put("ada", new Account(10, "pays late"));
        accounts.put("bob", new Account(20, "pays early"));

        application.run(context -> {
            MockHttpServletResponse response = MockMvcBuilders.webAppContextSetup(context)
                    .build()
                    .perform(get("/my-balance").principal(() -> "ada"))
                    .andReturn()
                    .getResponse();
            eventually().until(() -> response.getContentAsString().contains("{\"credits\":10}"));

            accounts.put("bob", new Account(21, "pays early"));
            accounts.put("ada", new Account(11, "pays late"));

            eventually().until(() -> response.getContentAsString().contains("{\"credits\":11}"));
            assertThat(response.getContentAsString()).doesNotContain("pays", "\"credits\":2");
        });
    }
}
