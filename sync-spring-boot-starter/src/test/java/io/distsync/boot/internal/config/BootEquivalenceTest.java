package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.internal.config.GeneratedProperties.Root;
import io.distsync.boot.internal.config.GeneratedProperties.Style;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.config.ConfigChange;
import io.distsync.config.InvalidConfigException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ClassUtils;

/** Compares {@code LiveProperties} with the bean of a context that has the same values and no import. */
@SlowTest
@FullBuildTest
public class BootEquivalenceTest extends ConfigApplications {

    /** A type that only the application's converter can create. */
    public static final class Cents {

        final long amount;

        private Cents(long amount) {
            this.amount = amount;
        }
    }

    @ConfigurationPropertiesBinding
    static class CentsConverter implements Converter<String, Cents> {

        @Override
        public Cents convert(String text) {
            return new Cents(new BigDecimal(text).movePointRight(2).longValueExact());
        }
    }

    @EnableConfigurationProperties
    static class Infrastructure {

        @Bean
        static PropertySourcesPlaceholderConfigurer configurer() {
            Properties local = new Properties();
            local.setProperty("legacy.number", "1");
            PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
            configurer.setProperties(local);
            return configurer;
        }
    }

    /** The sources in descending precedence. */
    private enum Layer {
        VARIABLES,
        PROD,
        DEFAULT,
        FILE
    }

    private record Layers(Map<Layer, Map<String, String>> values) {

        Map<String, String> of(Layer layer) {
            return values.computeIfAbsent(layer, unused -> new LinkedHashMap<>());
        }
    }

    @Test
    void livePropertiesEqualWhatBootBindsAtStartup(@TempDir Path classes) throws IOException {
        List<Root> roots = new ArrayList<>();
        RandomTrials.run(1, random -> {
            GeneratedProperties generator = new GeneratedProperties(random);
            for (Style style : Style.values()) {
                roots.add(generator.root(style));
                roots.add(generator.root(style));
            }
            generator.compileTo(classes);
        });
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            App app = start(
                    application(Infrastructure.class, CentsConverter.class)
                            .sources(roots.stream()
                                    .map(root -> load(root, "$Config", loader))
                                    .toArray(Class<?>[]::new))
                            .resourceLoader(new DefaultResourceLoader(loader)),
                    "--spring.config.import=sync:",
                    "--spring.profiles.active=prod",
                    "--sync.config.prefixes=refs,"
                            + String.join(",", roots.stream().map(Root::prefix).toList()));
            // The trials replace local sources, so the types are followed from the start, as in an application.
            roots.forEach(root -> app.bean(LiveEnvironment.class)
                    .properties(load(root, "", loader), app.context().getBeanFactory()));
            AtomicInteger valid = new AtomicInteger();
            AtomicInteger invalid = new AtomicInteger();

            RandomTrials.run(
                    80,
                    random -> (compare(app, roots.get(random.below(roots.size())), loader, random) ? valid : invalid)
                            .incrementAndGet());

            if (System.getProperty("sync.test.size") == null) {
                assertThat(valid).hasValueGreaterThan(30);
                assertThat(invalid).hasValueGreaterThan(3);
            }
        }
    }

    /** Returns whether the drawn values were valid. */
    private static boolean compare(App app, Root root, ClassLoader loader, RandomValues random) {
        Layers layers = draw(root, random);
        Class<?> type = load(root, "", loader);
        Optional<Object> expected = bindAtStartup(load(root, "$Config", loader), type, layers);
        MutablePropertySources environment = app.context().getEnvironment().getPropertySources();
        environment.addAfter("commandLineArgs", source(Layer.VARIABLES, layers));
        environment.addLast(source(Layer.FILE, layers));
        app.write(app.change("default").clear().setAll(layers.of(Layer.DEFAULT)).force());
        String misspelt = root.prefix() + ".max-sise";
        ConfigChange change =
                app.change("prod").clear().setAll(layers.of(Layer.PROD)).set(misspelt, "1");

        if (expected.isPresent()) {
            app.write(change);
            assertThat(app.bean(LiveEnvironment.class)
                            .properties(type, app.context().getBeanFactory())
                            .get())
                    .as("%s", layers)
                    .usingRecursiveComparison()
                    .isEqualTo(expected.get());
            assertThat(app.bean(StartupValidator.class)
                            .binder()
                            .unboundKeys("prod", app.status().active()))
                    .as("%s", layers)
                    .filteredOn(key -> !key.startsWith("refs."))
                    .containsExactly(misspelt);
        } else {
            assertThatThrownBy(() -> app.write(change), "%s", layers).isInstanceOf(InvalidConfigException.class);
        }
        return expected.isPresent();
    }

    private static Optional<Object> bindAtStartup(Class<?> config, Class<?> type, Layers layers) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.setClassLoader(type.getClassLoader());
            context.getBeanFactory().setConversionService(ApplicationConversionService.getSharedInstance());
            for (Layer layer : Layer.values()) {
                context.getEnvironment().getPropertySources().addLast(source(layer, layers));
            }
            ConfigurationPropertySources.attach(context.getEnvironment());
            context.register(Infrastructure.class, CentsConverter.class, config);
            context.refresh();
            return Optional.of(context.getBean(type));
        } catch (BeanCreationException e) {
            return Optional.empty();
        }
    }

    private static Layers draw(Root root, RandomValues random) {
        Layers layers = new Layers(new EnumMap<>(Layer.class));
        AtomicInteger references = new AtomicInteger();
        for (Layer layer : Layer.values()) {
            BiConsumer<List<String>, String> sink = (path, value) -> {
                String text = random.below(4) == 0 ? refer(value, references.incrementAndGet(), layers, random) : value;
                layers.of(layer).put(spell(path, layer, random), text);
            };
            if (layer == Layer.DEFAULT || random.below(2) == 0) {
                root.shape().draw(random, List.of(root.prefix()), sink);
            }
        }
        return layers;
    }

    /** Moves the value to another key in any source and spelling, and returns a placeholder for it. */
    private static String refer(String value, int number, Layers layers, RandomValues random) {
        Layer layer = random.of(Layer.class);
        layers.of(layer).put(spell(List.of("refs", "r" + number, "someValue"), layer, random), value);
        return random.of(
                        "${refs.r%d.some-value}",
                        "${refs.r%d.some-value:5}",
                        "${absent:${refs.r%d.some-value}}",
                        "${refs.r%d.someValue:5}",
                        "${legacy.number:%d}")
                .formatted(number);
    }

    private static String spell(List<String> path, Layer layer, RandomValues random) {
        String key = String.join(".", path).replace(".[", "[");
        return layer == Layer.VARIABLES
                ? key.replace("]", "").replaceAll("[.\\[]", "_").toUpperCase(Locale.ROOT)
                : random.of(key, separate(key, "-"), separate(key, "_"));
    }

    private static String separate(String key, String separator) {
        return key.replaceAll("([A-Z])", separator + "$1").toLowerCase(Locale.ROOT);
    }

    private static PropertySource<?> source(Layer layer, Layers layers) {
        Map<String, Object> values = new LinkedHashMap<>(layers.of(layer));
        return layer == Layer.VARIABLES
                ? new SystemEnvironmentPropertySource("test-systemEnvironment", values)
                : new MapPropertySource(layer.name(), values);
    }

    private static Class<?> load(Root root, String suffix, ClassLoader loader) {
        return ClassUtils.resolveClassName("generated.Types$" + root.shape().java() + suffix, loader);
    }
}
