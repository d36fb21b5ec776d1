package io.distsync.codec;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.distsync.RemoteBackend;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.GeneratedClass.Member;
import io.distsync.codec.GeneratedClass.Shape;
import io.distsync.internal.value.Fields;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows for random classes that exactly the lossy values are refused, and that nodes of two releases read all others. */
@SlowTest
class GeneratedClassesTest {

    private static final long SEED = Long.getLong("sync.test.seed", 1);
    private static final List<GeneratedClass> CLASSES = generate(Integer.getInteger("sync.test.types", 140));

    @SuppressWarnings("NullAway.Init") // compile() assigns it
    private static URLClassLoader loader;

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final List<AutoCloseable> opened = new ArrayList<>();

    private static List<GeneratedClass> generate(int count) {
        Random random = new Random(SEED);
        List<Shape> shapes = List.of(Shape.values());
        return IntStream.range(0, count)
                .mapToObj(i -> GeneratedClass.random("Value" + i, shapes.get(i % shapes.size()), random))
                .toList();
    }

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(
                directory.resolve("Values.java"),
                CLASSES.stream()
                        .map(each -> each.source() + each.earlier().source())
                        .collect(joining("", "import java.util.*; import tools.jackson.databind.annotation.*;\n", "")));

        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-parameters", "-proc:none", source.toString()))
                .isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, GeneratedClassesTest.class.getClassLoader());
    }

    @AfterAll
    static void closeLoader() throws IOException {
        loader.close();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        store.close();
    }

    static Stream<Arguments> lossy() {
        return cases(true);
    }

    static Stream<Arguments> healthy() {
        return cases(false);
    }

    private static Stream<Arguments> cases(boolean isLossy) {
        return CLASSES.stream()
                .filter(each -> each.isLossy() == isLossy)
                .flatMap(each -> Stream.of(true, false)
                        .map(hasInitial -> argumentSet(each + ", initial value: " + hasInitial, each, hasInitial)));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void lossyValueIsRefused(GeneratedClass type, boolean hasInitial) {
        SyncMap<Object> map = open(type, hasInitial);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.put("key", create(type, "written")))
                .withMessageMatching(".*'(names|jobs|isOpen)'.*; .*");
        assertThat(map.get("key")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("healthy")
    void acceptedValueIsReadWithAndWithoutItsLastField(GeneratedClass type, boolean hasInitial) {
        Map<String, @Nullable Object> written = fieldsOf(create(type, "written"));

        open(type, hasInitial).put("key", create(type, "written"));

        assertThat(read(open(type, hasInitial))).isEqualTo(written);
        assertThat(read(open(type.earlier(), hasInitial))).isEqualTo(fieldsOf(create(type.earlier(), "written")));
        assertThat(fieldsOf(
                        open(type, hasInitial).update("key", stored -> stored).value()))
                .isEqualTo(written);
    }

    @ParameterizedTest
    @MethodSource("healthy")
    void addedFieldTakesItsDefault(GeneratedClass type, boolean hasInitial) throws ReflectiveOperationException {
        Member added = type.last();
        Map<String, @Nullable Object> expected = fieldsOf(create(type.earlier(), "written"));
        Field field = classOf(type).getDeclaredField(added.field());
        boolean isParameter =
                type.shape().isReadByConstructor() && (type.shape().hasFinalFields() || !Fields.isFinal(field));
        expected.put(
                added.field(),
                hasInitial || !isParameter
                        ? fieldsOf(create(type, "initial")).get(added.field())
                        : Fields.initialValue(field));

        open(type.earlier(), hasInitial).put("key", create(type.earlier(), "written"));

        assertThat(read(open(type, hasInitial))).isEqualTo(expected);
    }

    private SyncMap<Object> open(GeneratedClass type, boolean hasInitial) {
        RemoteBackend remote = new RemoteBackend(store);
        SyncService node = SyncService.using(remote);
        opened.addAll(List.of(node, remote));
        Topic<Object> topic = Topic.ofGeneric("values", classOf(type));
        return node.map(hasInitial ? topic.withInitial(() -> create(type, "initial")) : topic);
    }

    private static Map<String, @Nullable Object> read(SyncMap<Object> map) {
        return fieldsOf(map.get("key").orElseThrow().value());
    }

    private static Map<String, @Nullable Object> fieldsOf(Object value) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        for (Field field : Fields.of(value.getClass())) {
            field.setAccessible(true);
            Object part = Fields.read(field, value);
            fields.put(field.getName(), part instanceof Collection<?> elements ? List.copyOf(elements) : part);
        }
        return fields;
    }

    private static Class<?> classOf(GeneratedClass type) {
        try {
            return loader.loadClass(type.name());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object create(GeneratedClass type, String factory) {
        try {
            Method method = classOf(type).getDeclaredMethod(factory);
            method.setAccessible(true);
            return method.invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
