package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Binds the environment of the StatefulSet in docs/modes/raft.md. */
class StatefulSetExampleTest {

    @Test
    void environmentConfiguresAMember() throws IOException {
        String page = Files.readString(Path.of("../docs/modes/raft.md"));
        int start = page.indexOf("apiVersion: apps/v1");
        Object manifest = new Yaml().load(page.substring(start, page.indexOf("```", start)));
        Map<String, Object> variables = new HashMap<>();
        for (JsonNode variable : JsonMapper.shared().valueToTree(manifest).at("/spec/template/spec/containers/0/env")) {
            variables.put(
                    variable.path("name").asString(), variable.path("value").asString("shop-1"));
        }
        Binder binder = new Binder(
                ConfigurationPropertySources.from(new SystemEnvironmentPropertySource("systemEnvironment", variables)));

        SyncRaftProperties raft = binder.bindOrCreate("sync.raft", SyncRaftProperties.class);

        assertThat(raft.addressesByName()).hasSize(3).containsEntry(raft.name(), "shop-1.shop-raft.prod.svc:7400");
        assertThat(raft.bindAddress()).isEqualTo("0.0.0.0:7400");
        assertThat(raft.determineDirectory()).isEqualTo(Path.of("/data/raft"));
    }
}
