package io.distsync.boot.web;

import io.distsync.testsupport.tier.ServerTest;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@ServerTest
class ServletStreamTest extends AbstractStreamServerTest {

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application) {
        return application.web(WebApplicationType.SERVLET).run();
    }
}
