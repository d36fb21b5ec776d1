package io.distsync.boot.web;

import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@ServerTest
@FullBuildTest
class ReactiveStreamTest extends AbstractStreamServerTest {

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
        return WebFluxApplications.run(application);
    }
}
