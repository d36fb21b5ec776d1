package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.ReferencedClassObject;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.distsync.ArchitectureTest.WithoutTestSupport;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.internal.service.RawFormat;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks that the native-image metadata covers the reflection and the resources that the code uses. */
@SlowTest
class NativeImageMetadataTest {

    private static final String METADATA = "/src/main/resources/META-INF/native-image";

    /** Matches calls that fail in a native image without metadata. */
    private static final Pattern REFLECTIVE = Pattern.compile(
            "java\\.lang\\.Class\\.(forName|newInstance|getEnumConstants|get\\w*(Resource|Field|Method|Constructor|Class|Classes|RecordComponent)\\w*)"
                    + "|java\\.lang\\.(ClassLoader|Module|foreign\\..*)\\..*"
                    + "|java\\.lang\\.reflect\\.(Field\\.[gs]et\\w*|\\w+\\.(invoke|newInstance|newProxyInstance))"
                    + "|java\\.lang\\.invoke\\.MethodHandles(\\$Lookup)?\\.(find|unreflect|define|privateLookup)\\w*"
                    + "|java\\.util\\.(ServiceLoader|ResourceBundle)\\..*"
                    + "|java\\.util\\.concurrent\\.atomic\\.\\w+Updater\\.newUpdater"
                    + "|java\\.io\\.Object(In|Out)putStream\\..*"
                    + "|(sun|jdk\\.internal)\\.misc\\.Unsafe\\..*"
                    + "|tools\\.jackson\\.databind\\.[\\w.]+\\.(readerFor|writerFor|readValue|writeValue\\w*|convertValue)");

    private static final JavaClasses CODE = new ClassFileImporter()
            .withImportOptions(List.of(new ImportOption.DoNotIncludeTests(), new WithoutTestSupport()))
            .importPackages("io.distsync");

    private static final JsonNode REGISTERED = metadata();

    /** The image builder detects VarHandles with constant field names, so they need no metadata. */
    @Test
    void reflectionIsUsedOnlyInKnownPlaces() {
        assertThat(CODE.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> REFLECTIVE.matcher(target(access)).matches())
                        .filter(access -> !access.getName().equals("findVarHandle")
                                || !access.getOrigin().getName().equals("<clinit>"))
                        .map(access -> access.getOriginOwner().getFullName() + " " + target(access)))
                .containsOnly(
                        // State types, which each application must register itself.
                        "io.distsync.Topic java.lang.Class.getDeclaredConstructor",
                        "io.distsync.Topic java.lang.reflect.Constructor.newInstance",
                        "io.distsync.event.InitialStates java.lang.Class.getDeclaredConstructor",
                        "io.distsync.event.InitialStates java.lang.reflect.Constructor.newInstance",
                        "io.distsync.internal.codec.JsonForm tools.jackson.databind.json.JsonMapper.readerFor",
                        "io.distsync.internal.codec.JsonForm tools.jackson.databind.json.JsonMapper.writerFor",
                        "io.distsync.internal.codec.Json tools.jackson.databind.ObjectReader.readValue",
                        "io.distsync.internal.codec.Json tools.jackson.databind.ObjectWriter.writeValue",
                        "io.distsync.internal.codec.Json$Reading tools.jackson.databind.ObjectReader.readValue",
                        "io.distsync.internal.codec.Json$Writing tools.jackson.databind.ObjectWriter.writeValue",
                        "io.distsync.internal.codec.Outline tools.jackson.databind.ObjectWriter.writeValue",
                        "io.distsync.internal.codec.JsonForm java.lang.Class.getEnumConstants",
                        "io.distsync.internal.codec.StoredEnums java.lang.Class.getEnumConstants",
                        "io.distsync.internal.codec.ReplayedBeans java.lang.reflect.Field.getType",
                        "io.distsync.internal.codec.ClearText java.lang.Class.getMethod",
                        "io.distsync.internal.codec.ClearText java.lang.reflect.Method.invoke",
                        "io.distsync.internal.value.Containers java.lang.Class.getDeclaredMethods",
                        "io.distsync.internal.value.ApplicationFields$1 java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.ValueTypes java.lang.Class.getRecordComponents",
                        "io.distsync.internal.value.ValueTypes java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.internal.value.ValueTypes java.lang.reflect.Field.getGenericType",
                        // A value whose constructor is not registered is copied for each read.
                        "io.distsync.internal.value.ReadOnly java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.internal.value.ReadOnly java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.ReadOnly$1 java.lang.Class.getDeclaredConstructors",
                        "io.distsync.internal.value.ReadOnly$1 java.lang.reflect.Field.getGenericType",
                        "io.distsync.internal.value.ReadOnly$1 java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.ReadOnly$Conversion java.lang.reflect.Constructor.newInstance",
                        "io.distsync.internal.value.ReadOnly$Conversion java.lang.reflect.Field.set",
                        // The enum whose class the application passes as the type of its keys.
                        "io.distsync.internal.collection.KeyedMap java.lang.Class.getEnumConstants",
                        // The image builder resolves these lookups, because their arguments are constants.
                        "io.distsync.internal.codec.MapperSettings java.lang.Class.getMethod",
                        "io.distsync.internal.codec.MapperSettings java.lang.reflect.Method.invoke",
                        // Only compared with another loader.
                        "io.distsync.internal.thread.DaemonThreads java.lang.ClassLoader.getSystemClassLoader",
                        // Unregistered fields and setters are treated as absent.
                        "io.distsync.internal.value.FlatValue$1 java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.Classes java.lang.Class.getClassLoader",
                        "io.distsync.internal.value.Classes java.lang.Class.getDeclaredConstructor",
                        "io.distsync.internal.value.Classes java.lang.Class.getMethod",
                        "io.distsync.internal.value.Classes java.lang.Class.getRecordComponents",
                        "io.distsync.internal.value.Classes java.lang.ClassLoader.getPlatformClassLoader",
                        "io.distsync.internal.value.Fields java.lang.Class.getDeclaredFields",
                        "io.distsync.internal.value.Fields java.lang.Class.getRecordComponents",
                        "io.distsync.internal.value.Fields java.lang.reflect.Array.newInstance",
                        "io.distsync.internal.value.Fields java.lang.reflect.Field.get",
                        "io.distsync.internal.value.Fields java.lang.reflect.Field.getModifiers",
                        "io.distsync.internal.value.Fields java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.Fields java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.Fields$1 java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.Mutability java.lang.Class.getMethods",
                        "io.distsync.internal.value.Mutability java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.Mutability$2 java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.Mutability$2 java.lang.reflect.Field.getGenericType",
                        "io.distsync.internal.value.Content java.lang.reflect.Field.getGenericType",
                        "io.distsync.internal.value.ContentRecorder java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.ContentRecorder java.lang.reflect.Array.newInstance",
                        "io.distsync.internal.value.Weight$1 java.lang.reflect.Field.getType",
                        "io.distsync.internal.value.DefaultMethods$Signature java.lang.Class.getMethod",
                        "io.distsync.internal.value.DefaultMethods java.lang.Class.getMethod",
                        "io.distsync.internal.value.DefaultMethods java.lang.reflect.Method.invoke",
                        "io.distsync.internal.codec.ClassLayout java.lang.Class.getRecordComponents",
                        "io.distsync.internal.codec.ClassLayout java.lang.reflect.Field.getName",
                        "io.distsync.internal.value.ApplicationFields java.lang.Class.getMethods",
                        "io.distsync.internal.value.ApplicationFields java.lang.reflect.Field.getAnnotations",
                        "io.distsync.internal.codec.PropertyPaths java.lang.reflect.Field.getName",
                        "io.distsync.internal.codec.TypeInspection java.lang.Class.getEnumConstants",
                        "io.distsync.internal.codec.TypeInspection java.lang.reflect.Field.getName",
                        "io.distsync.internal.codec.ValueComparison java.lang.reflect.Field.getName",
                        "io.distsync.internal.codec.ValueComparison java.lang.reflect.Field.getType",
                        // Cache keys and values, which each application must register itself.
                        "io.distsync.internal.recipe.cache.JdkCollections$Unwrapper java.io.ObjectOutputStream.<init>",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.Class.getDeclaredClasses",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.Class.getDeclaredFields",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.Class.getEnclosingClass",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.reflect.Field.getGenericType",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.reflect.Field.getModifiers",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.reflect.Field.getName",
                        "io.distsync.internal.recipe.cache.ConstantSearch java.lang.reflect.Field.getType",
                        "io.distsync.cache.internal.key.KeyAnalysis java.lang.Class.getDeclaredConstructors",
                        "io.distsync.cache.internal.key.Protobuf java.lang.Class.forName",
                        "io.distsync.cache.internal.key.Protobuf java.lang.Class.getClassLoader",
                        "io.distsync.cache.internal.key.Protobuf java.lang.Class.getMethod",
                        "io.distsync.cache.internal.key.Protobuf java.lang.reflect.Method.invoke",
                        "io.distsync.cache.SerializedValue java.lang.Class.getDeclaredMethods",
                        "io.distsync.cache.SerializedValue java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.cache.SerializedValue$Reader java.io.ObjectInputStream.<init>",
                        "io.distsync.cache.SerializedValue$Reader java.io.ObjectInputStream.resolveClass",
                        "io.distsync.cache.SerializedValue$Writer java.io.ObjectOutputStream.<init>",
                        "io.distsync.cache.internal.key.KeyAnalysis java.lang.reflect.Field.getType",
                        "io.distsync.cache.internal.key.KeyClasses java.lang.Class.getClassLoader",
                        "io.distsync.cache.internal.key.KeyClasses java.lang.Class.forName",
                        "io.distsync.internal.value.Classes java.lang.Class.forName",
                        "io.distsync.internal.value.Classes java.lang.Class.getConstructor",
                        "io.distsync.cache.ValueClass java.lang.Class.getMethod",
                        "io.distsync.cache.ValueClass java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.cache.ValueClass java.lang.reflect.Field.getName",
                        "io.distsync.cache.ValueClass java.lang.reflect.Field.getType",
                        "io.distsync.cache.ValueClass java.lang.reflect.Method.invoke",
                        "io.distsync.cache.ValueOutline java.lang.reflect.Field.getDeclaringClass",
                        "io.distsync.cache.ValueCopier java.lang.Class.getConstructor",
                        "io.distsync.cache.ValueCopier java.lang.Class.getEnclosingClass",
                        "io.distsync.cache.ValueCopier java.lang.reflect.Array.newInstance",
                        "io.distsync.cache.ValueCopier java.lang.reflect.Constructor.newInstance",
                        "io.distsync.cache.ValueCopier java.lang.reflect.Field.getType",
                        "io.distsync.cache.ValueCopier java.lang.reflect.Field.set",
                        "io.distsync.cache.internal.key.Twins java.lang.Class.getRecordComponents",
                        "io.distsync.cache.internal.key.Twins java.lang.reflect.Constructor.newInstance",
                        "io.distsync.cache.internal.key.Twins java.lang.reflect.Field.getName",
                        "io.distsync.cache.internal.key.Twins java.lang.reflect.Field.set",
                        "io.distsync.internal.value.Classes java.lang.reflect.Method.invoke",
                        "io.distsync.cache.internal.key.Twins$2 java.lang.Class.getMethod",
                        "io.distsync.cache.ValueOutline java.lang.reflect.Field.getName",
                        // The owners of topics, which have a metadata file of their own.
                        "io.distsync.internal.service.OwnerDeclarations java.lang.Class.forName",
                        "io.distsync.internal.service.OwnerDeclarations java.lang.Class.getClassLoader",
                        "io.distsync.internal.service.OwnerDeclarations java.lang.ClassLoader.getResources",
                        // The image builder registers the providers in META-INF/services.
                        "io.distsync.backup.Rules java.lang.Class.getClassLoader",
                        "io.distsync.backup.Rules java.util.ServiceLoader.load",
                        "io.distsync.backup.Rules java.util.ServiceLoader.stream",
                        "io.distsync.internal.concurrent.TransactionWatch$Provided java.lang.Class.getClassLoader",
                        "io.distsync.internal.concurrent.TransactionWatch$Provided java.util.ServiceLoader.findFirst",
                        "io.distsync.internal.concurrent.TransactionWatch$Provided java.util.ServiceLoader.load",
                        // The scripts.
                        "io.distsync.backend.redis.internal.script.Scripts java.lang.Class.getResourceAsStream");
    }

    @Test
    void everyResourceIsIncluded() throws Exception {
        Path root = Repository.root().resolve("sync-core/src/main/resources");
        List<String> globs = REGISTERED
                .at("/resources")
                .valueStream()
                .map(it -> it.at("/glob").asString())
                .toList();
        try (Stream<Path> files = Files.walk(root)) {
            List<Path> resources = files.filter(Files::isRegularFile)
                    .map(root::relativize)
                    .filter(file -> !file.startsWith("META-INF"))
                    .toList();
            assertThat(resources)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(globs)
                            .anyMatch(glob -> FileSystems.getDefault()
                                    .getPathMatcher("glob:" + glob)
                                    .matches(file)));
        }
    }

    /** Covers the value types of the library's own topics, including their record components. */
    @Test
    void typesThatBecomeJsonAreRegistered() throws Exception {
        Set<Class<?>> written = new LinkedHashSet<>();
        for (JavaCodeUnit factory : topicFactories()) {
            List<JavaClass> types = factory.getReferencedClassObjects().stream()
                    .map(ReferencedClassObject::getRawType)
                    .filter(type ->
                            !factory.getName().equals("<clinit>") || !type.equals(factory.getOwner())) // its logger
                    .toList();
            assertThat(types)
                    .as("type of the topic in " + factory.getFullName())
                    .isNotEmpty();
            for (JavaClass type : types) {
                addWithParts(written, type.reflect());
            }
        }
        addWithParts(written, StoredNode.class); // the codec writes it without a topic
        written.remove(RawFormat.class); // marks topics that store bytes instead of JSON

        assertThat(REGISTERED
                        .at("/reflection")
                        .valueStream()
                        .map(it -> it.at("/type").asString()))
                .containsExactlyInAnyOrderElementsOf(
                        written.stream().map(Class::getName).toList());
        assertThat(REGISTERED.at("/reflection").valueStream()).allSatisfy(entry -> {
            assertThat(entry.at("/allDeclaredFields").asBoolean()).isTrue();
            assertThat(entry.at("/allDeclaredMethods").asBoolean()).isTrue();
            assertThat(entry.at("/allDeclaredConstructors").asBoolean())
                    .isEqualTo(Class.forName(entry.at("/type").asString()).isRecord());
        });
    }

    @Test
    void conditionsNameExistingClasses() {
        assertThat(Stream.concat(
                        REGISTERED.at("/reflection").valueStream(),
                        REGISTERED.at("/resources").valueStream()))
                .allSatisfy(entry -> assertThat(
                                CODE.contain(entry.at("/condition/typeReached").asString()))
                        .as(entry.toString())
                        .isTrue());
    }

    private static List<JavaCodeUnit> topicFactories() {
        List<JavaCodeUnit> factories = CODE.stream()
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call -> call.getTargetOwner().isEquivalentTo(Topic.class))
                .filter(call -> call.getName().equals("ofGeneric")
                        || (call.getName().equals("of")
                                && call.getTarget().getRawParameterTypes().size() == 2))
                .map(JavaAccess::getOrigin)
                .distinct()
                .toList();
        assertThat(factories).isNotEmpty();
        return factories;
    }

    private static void addWithParts(Set<Class<?>> types, Class<?> type) {
        if (!type.getName().startsWith("io.distsync.") || !types.add(type) || !type.isRecord()) {
            return;
        }
        for (RecordComponent component : type.getRecordComponents()) {
            addWithParts(types, component.getType());
            if (component.getGenericType() instanceof ParameterizedType generic) {
                for (Type argument : generic.getActualTypeArguments()) {
                    if (argument instanceof Class<?> element) {
                        addWithParts(types, element);
                    }
                }
            }
        }
    }

    private static String target(JavaAccess<?> access) {
        return access.getTargetOwner().getFullName() + "." + access.getName();
    }

    /** Joins the metadata files, except for those of Caffeine and of the owners of topics, which other tests check. */
    private static JsonNode metadata() {
        ObjectNode joined = JsonMapper.shared().createObjectNode();
        for (Path file : Stream.of("sync-core", "sync-recipes")
                .flatMap(module -> Repository.files(module + METADATA, "reachability-metadata.json").stream())
                .toList()) {
            if (!file.endsWith("sync-recipes-caffeine/reachability-metadata.json")
                    && !file.endsWith("sync-recipes-topic-owners/reachability-metadata.json")) {
                JsonNode metadata = JsonMapper.shared().readTree(file);
                for (String section : List.of("reflection", "resources")) {
                    metadata.path(section).forEach(joined.withArrayProperty(section)::add);
                }
            }
        }
        return joined;
    }
}
