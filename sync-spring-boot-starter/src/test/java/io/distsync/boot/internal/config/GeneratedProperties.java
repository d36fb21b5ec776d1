package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.random.RandomValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.springframework.util.StringUtils;

/** Generates the source code of {@code @ConfigurationProperties} types, and keys and values for them. */
final class GeneratedProperties {

    private static final List<String> NAMES = List.of("maxSize", "hostName", "timeout", "retryLimit", "zone");

    private static final List<Scalar> SCALARS = List.of(
            new Scalar("int", "Integer", List.of("1", "42", "0x1F", " 7 ")),
            new Scalar("boolean", "Boolean", List.of("true", "off", "YES")),
            new Scalar("String", "String", List.of("a", "two words", "", "${unknown}", "\\${escaped}")),
            new Scalar("Duration", "Duration", List.of("5s", "PT1M", "250")),
            new Scalar("DataSize", "DataSize", List.of("1MB", "512")),
            new Scalar("DayOfWeek", "DayOfWeek", List.of("monday", "FRIDAY")),
            new Scalar("Cents", "Cents", List.of("1.50", "20")));

    /** How the application declares a type. */
    enum Style {
        RECORD,
        JAVA_BEAN,
        BEAN_METHOD,
        INITIALIZED
    }

    /** The type of a property. */
    interface Shape {

        String java();

        default String boxed() {
            return java();
        }

        /** Passes the elements of some names below the path, each with a value, to the sink. */
        void draw(RandomValues random, List<String> path, BiConsumer<List<String>, String> sink);
    }

    private record Scalar(String java, String boxed, List<String> values) implements Shape {

        String value(RandomValues random) {
            return random.below(25) == 0 ? "three" : values.get(random.below(values.size()));
        }

        @Override
        public void draw(RandomValues random, List<String> path, BiConsumer<List<String>, String> sink) {
            sink.accept(path, value(random));
        }
    }

    private record Sequence(String java, Shape element) implements Shape {

        @Override
        public void draw(RandomValues random, List<String> path, BiConsumer<List<String>, String> sink) {
            if (element instanceof Scalar scalar && random.below(2) == 0) {
                sink.accept(path, String.join(",", random.list(0, 3, () -> scalar.value(random))));
                return;
            }
            for (int i = 0, size = random.between(1, 2); i < size; i++) {
                element.draw(random, append(path, "[" + i + "]"), sink);
            }
        }
    }

    private record Dictionary(Shape value) implements Shape {

        @Override
        public String java() {
            return "Map<String, " + value.boxed() + ">";
        }

        @Override
        public void draw(RandomValues random, List<String> path, BiConsumer<List<String>, String> sink) {
            value.draw(random, append(path, random.of("eu", "us")), sink);
        }
    }

    record Structure(String java, List<Shape> properties) implements Shape {

        @Override
        public void draw(RandomValues random, List<String> path, BiConsumer<List<String>, String> sink) {
            int first = random.below(properties.size());
            for (int i = 0; i < properties.size(); i++) {
                if (i == first || random.below(3) == 0) {
                    properties.get(i).draw(random, append(path, NAMES.get(i)), sink);
                }
            }
        }
    }

    /** A properties type. Its nested class {@code Config} registers it. */
    record Root(String prefix, Structure shape) {}

    private final RandomValues random;
    private final List<String> declarations = new ArrayList<>();

    GeneratedProperties(RandomValues random) {
        this.random = random;
    }

    Root root(Style style) {
        String prefix = "t" + declarations.size();
        String annotation = "@ConfigurationProperties(\"" + prefix + "\") ";
        List<Shape> properties = shapes(2);
        String name = "T" + declarations.size();
        String config = style == Style.BEAN_METHOD
                ? "public static class Config { @Bean %s %s %s() { %2$s it = new %2$s(); it.origin = \"method\"; return it; } }"
                        .formatted(annotation, name, prefix)
                : "@EnableConfigurationProperties(" + name + ".class) public static class Config {}";
        String members = "Object origin; " + config
                + (style == Style.INITIALIZED ? " @PostConstruct void init() { origin = maxSize; }" : "");
        declarations.add((style == Style.BEAN_METHOD ? "" : annotation)
                + (style == Style.RECORD ? asRecord(name, properties, config) : asBean(name, properties, members)));
        return new Root(prefix, new Structure(name, properties));
    }

    private List<Shape> shapes(int depth) {
        return random.list(2, NAMES.size(), () -> shape(depth));
    }

    private Shape shape(int depth) {
        return switch (depth == 0 ? 0 : random.below(6)) {
            case 3 -> {
                Shape element = element(depth);
                String container = element instanceof Scalar ? random.of("List<%s>", "Set<%s>", "%s[]") : "List<%s>";
                yield new Sequence(container.formatted(element.boxed()), element);
            }
            case 4 -> new Dictionary(element(depth));
            case 5 -> structure(depth);
            default -> SCALARS.get(random.below(SCALARS.size()));
        };
    }

    private Shape element(int depth) {
        return random.below(4) == 0 ? structure(depth) : random.oneOf(() -> shape(0), () -> SCALARS.get(6));
    }

    private Shape structure(int depth) {
        List<Shape> properties = shapes(depth - 1);
        String name = "T" + declarations.size();
        declarations.add(random.below(2) == 0 ? asRecord(name, properties, "") : asBean(name, properties, ""));
        return new Structure(name, properties);
    }

    private static String asRecord(String name, List<Shape> properties, String members) {
        List<String> components = new ArrayList<>();
        properties.forEach(shape -> components.add(shape.java() + " " + NAMES.get(components.size())));
        return "public record " + name + "(" + String.join(", ", components) + ") { " + members + " }";
    }

    private static String asBean(String name, List<Shape> properties, String members) {
        StringBuilder body = new StringBuilder(members);
        for (int i = 0; i < properties.size(); i++) {
            body.append(" %1$s %2$s; public %1$s get%3$s() { return %2$s; } public void set%3$s(%1$s it) { %2$s = it; }"
                    .formatted(properties.get(i).java(), NAMES.get(i), StringUtils.capitalize(NAMES.get(i))));
        }
        return "public static class " + name + " { " + body + " }";
    }

    /** Compiles the types as members of the class {@code generated.Types}. */
    void compileTo(Path directory) {
        String source = """
                package generated;
                import io.distsync.boot.internal.config.BootEquivalenceTest.Cents;
                import jakarta.annotation.PostConstruct;
                import java.time.*;
                import java.util.*;
                import org.springframework.boot.context.properties.*;
                import org.springframework.context.annotation.Bean;
                import org.springframework.util.unit.DataSize;
                """ + declarations.stream().collect(Collectors.joining("\n", "public class Types {\n", "\n}"));
        Path file = directory.resolve("Types.java");
        try {
            Files.writeString(file, source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String classPath = System.getProperty("java.class.path");
        String[] arguments = {"-parameters", "-proc:none", "-cp", classPath, "-d", directory.toString(), file.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as(source)
                .isZero();
    }

    private static List<String> append(List<String> path, String element) {
        List<String> longer = new ArrayList<>(path);
        longer.add(element);
        return longer;
    }
}
