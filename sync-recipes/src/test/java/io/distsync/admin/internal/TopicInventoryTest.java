package io.distsync.admin.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.admin.KindUnderTest;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.service.OwnerDeclarations;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cases of the kind {@code topics} that need local mode or the sources. The test kit has the others. */
@SlowTest
class TopicInventoryTest {

    @Test
    void everyClassThatDeclaresAnOwnerIsListedForTheInventoryAndForNativeImages() {
        JavaClasses library = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.distsync");
        List<String> declaring = Stream.of(TopicOwner.class, TopicPriority.class)
                .flatMap(type -> library.get(type).getMethodCallsToSelf().stream())
                .filter(call -> call.getName().startsWith("declare"))
                .filter(call -> !call.getOriginOwner().isEquivalentTo(TopicPriority.class))
                .map(call -> call.getOriginOwner().getName())
                .distinct()
                .toList();
        String resources = "sync-recipes/src/main/resources/";

        assertThat(Repository.read(resources + OwnerDeclarations.RESOURCE)
                        .lines()
                        .skip(1))
                .containsExactlyInAnyOrderElementsOf(declaring);
        assertThat(Repository.read(resources
                        + "META-INF/native-image/io.distsync/sync-recipes-topic-owners/reachability-metadata.json"))
                .contains(declaring);
    }

    @Test
    void coreReservesThePrefixOfEachRecipe() {
        List<String> prefixes = Repository.files("sync-recipes/src/main/java", ".java").stream()
                .flatMap(source -> Pattern.compile("(?:TopicOwner\\.declare|declareOwner)\\(\\s*\"([^\"]+)")
                        .matcher(Repository.read(source))
                        .results())
                .map(declaration -> declaration.group(1))
                .toList();

        assertThat(prefixes)
                .contains("lock:")
                .allMatch(prefix -> OwnerDeclarations.RESERVED.stream().anyMatch(prefix::startsWith));
    }

    @Test
    void latestChangesOfAHugeLogAreWithinReach() {
        try (SyncService service = SyncService.local()) {
            SyncMap<Long> map =
                    service.map(Topic.of("log", Long.class).withRetention(TopicOptions.Retention.everything()));
            LongStream.range(0, 20_000).forEach(i -> map.put("k" + i, i));

            assertThat(KindUnderTest.column(new KindUnderTest(TopicInventory.of(service)).get("log"), "changes", "key"))
                    .startsWith("k19999");
        }
    }
}
