package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LoggedEvents;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.security.jackson.SecurityJacksonModules;
import tools.jackson.databind.json.JsonMapper;

/** Follows the steps for default typing in docs/state/types.md, with the modules of Spring Security. */
class DefaultTypingExampleTest {

    private static final Topic<Cart> CARTS = Topic.of("carts", Cart.class);

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    private final ExampleNodes nodes = new ExampleNodes();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, JacksonAutoConfiguration.class))
            .withPropertyValues("sync.timeout=60s")
            .withBean(SyncBackend.class, nodes::connect)
            .withBean(
                    JsonMapperBuilderCustomizer.class,
                    () -> mapper -> mapper.addModules(
                            SecurityJacksonModules.getModules(getClass().getClassLoader())));

    record Cart(List<String> items) {}

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void valuesWithClassNamesAreCopiedToANewTopic() {
        application.run(context ->
                context.getBean(SyncService.class).map(CARTS).put("ann", new Cart(new ArrayList<>(List.of("tea")))));
        assertThat(logged.of("sync.type.class_names_stored")).hasSize(1);

        application.withBean(Codec.class, JacksonCodec::create).run(context -> {
            SyncService sync = context.getBean(SyncService.class);
            copy(sync, context.getBean(JsonMapper.class));
            sync.map(CARTS.withName("carts-2")).put("bob", new Cart(List.of("milk")));
        });

        assertThat(nodes.node().map(CARTS.withName("carts-2")).asMap())
                .containsEntry("ann", new Cart(List.of("tea")))
                .containsEntry("bob", new Cart(List.of("milk")));
    }

    private static void copy(SyncService sync, JsonMapper mapper) {
        try (SyncService former = SyncService.builder(sync.backend())
                .codec(JacksonCodec.using(mapper))
                .build()) {
            former.map(CARTS).asMapOfCopies().forEach(sync.map(CARTS.withName("carts-2"))::put);
        }
    }
}
