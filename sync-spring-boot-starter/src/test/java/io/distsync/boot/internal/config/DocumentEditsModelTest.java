package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.ConfigFiles;
import io.distsync.boot.internal.config.Shops.Route;
import io.distsync.boot.internal.config.Shops.Shop;
import io.distsync.config.ConfigChange;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Applies sequences of changes to a document and to plain lists and maps. */
@SlowTest
class DocumentEditsModelTest extends ConfigApplications {

    @Test
    @DisplayName("G11: after any sequence of changes, the lists and maps have the written values")
    void documentFollowsTheModel() {
        App app = start(application(Shops.class), "--spring.config.import=sync:", "--logging.level.io.distsync=warn");
        RandomTrials.run(40, random -> {
            app.bean(SyncConfig.class).write(app.change("default").clear());
            Model model = new Model(app, random);
            for (int left = random.count(1, 25); left > 0; left--) {
                model.step();
                assertThat(Shops.stored(app)).isEqualTo(model.shop());
            }
        });
    }

    private static final class Model {

        private final App app;
        private final RandomValues random;
        private final List<Route> routes = new ArrayList<>();
        private final Map<String, String> labels = new HashMap<>();
        private final Map<Integer, String> messages = new HashMap<>();
        private final Map<String, Route> regions = new HashMap<>();
        private final Map<String, List<String>> groups = new HashMap<>();
        private String name = "none";

        Model(App app, RandomValues random) {
            this.app = app;
            this.random = random;
        }

        Shop shop() {
            return new Shop(name, List.of(), routes, labels, messages, regions, groups, Map.of());
        }

        void step() {
            random.<Runnable>of(
                            this::setName,
                            this::replaceRoutes,
                            this::changeRoute,
                            this::setLabel,
                            this::setMessage,
                            this::setRegion,
                            this::replaceGroup,
                            this::remove)
                    .run();
        }

        private void setName() {
            name = text();
            put(random.of("shop.display-name", "shop.displayName", "SHOP.DISPLAYNAME"), name);
        }

        private void replaceRoutes() {
            routes.clear();
            routes.addAll(random.list(0, 4, () -> new Route(text(), texts())));
            put("shop.routes", routes);
        }

        private void changeRoute() {
            int index = random.below(routes.size() + 1);
            Route route = new Route(text(), texts());
            String key = "shop.routes[" + index + "].";
            write(change ->
                    ConfigFiles.edit(change, json(Map.of(key + "path", route.path(), key + "tags", route.tags()))));
            if (index < routes.size()) {
                routes.remove(index);
            }
            routes.add(index, route);
        }

        private void setLabel() {
            String key = random.of(mapKey(), "com", "com.example");
            String value = text();
            putEntry("labels", labels, key, "", value, () -> labels.put(key, value));
        }

        private void setMessage() {
            int key = random.below(3);
            messages.put(key, text());
            put("shop.messages[" + key + "]", messages.getOrDefault(key, ""));
        }

        private void setRegion() {
            String key = mapKey();
            Route old = regions.getOrDefault(key, new Route("none", List.of()));
            Route route = random.of(new Route(text(), old.tags()), new Route(old.path(), List.of(text())));
            if (route.tags().equals(old.tags())) {
                putEntry("regions", regions, key, ".path", route.path(), () -> regions.put(key, route));
            } else {
                putEntry("regions", regions, key, ".tags", route.tags(), () -> regions.put(key, route));
            }
        }

        private void replaceGroup() {
            String key = mapKey();
            List<String> members = random.list(1, 4, this::text);
            putEntry("groups", groups, key, "", members, () -> groups.put(key, members));
        }

        private void remove() {
            String key = random.of(mapKey(), "com");
            Map.Entry<String, Runnable> removal = random.of(
                    Map.<String, Runnable>entry("routes", routes::clear),
                    Map.<String, Runnable>entry("labels", labels::clear),
                    Map.<String, Runnable>entry("labels." + key, () -> labels.remove(key)),
                    Map.<String, Runnable>entry("regions." + key, () -> regions.remove(key)),
                    Map.<String, Runnable>entry("groups." + key, () -> groups.remove(key)));
            write(change -> change.remove("shop." + removal.getKey()));
            removal.getValue().run();
        }

        /** The writer may reject a key only if the binder would confuse it with another one. */
        private void putEntry(
                String map, Map<String, ?> model, String key, String suffix, Object value, Runnable update) {
            try {
                put("shop." + map + "." + key + suffix, value);
                update.run();
            } catch (InvalidConfigException e) {
                assertThat(e).hasMessageContaining("in brackets");
                assertThat(model.keySet())
                        .anyMatch(other -> !other.equals(key) && uniform(other).equals(uniform(key)));
            }
        }

        private void put(String key, Object value) {
            String json = json(Map.of(key, value));
            write(random.<Consumer<ConfigChange>>of(
                    change -> ConfigFiles.edit(change, json),
                    change -> change.setAll(ConfigFiles.parse("a.yaml", json.getBytes(StandardCharsets.UTF_8)))));
        }

        private void write(Consumer<ConfigChange> edit) {
            ConfigChange change = app.change("default");
            edit.accept(change);
            assertThat(app.bean(SyncConfig.class).write(change).isApplied()).isTrue();
        }

        private String mapKey() {
            return random.of("a", "rack-1-12", "rack-11-2", "EU", "eu");
        }

        private String text() {
            return random.text(1, 3, "abc");
        }

        private List<String> texts() {
            return random.list(0, 3, this::text);
        }

        private static String uniform(String key) {
            return key.replace("-", "").toLowerCase(Locale.ROOT);
        }

        private static String json(Object value) {
            return JsonMapper.shared().writeValueAsString(value);
        }
    }
}
