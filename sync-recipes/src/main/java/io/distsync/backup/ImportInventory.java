package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.Entry;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.TopicDetails;
import io.distsync.codec.Codec;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.inventory.StoredValues;
import io.distsync.internal.service.OwnerDeclarations;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kind {@code imports}: the backup files in a directory of this node, with their states, maps and counters. The id {@code file}
 * lists the topics of a file, and {@code file/topic} shows the entries of one. Thread-safe.
 */
final class ImportInventory implements ResourceKind {

    private static final String APPLICATION = "application";

    /** The id of the backup, and the epoch and revision of the topic. */
    private static final Pattern EXPECTED = Pattern.compile("([0-9a-f-]{36})/(\\d{1,18})-(\\d{1,18})");

    private static final int MAX_KEPT_PAGES = 16;

    private record Address(String file, @Nullable String topic) {

        static Address of(String id) {
            String[] parts = id.split("/", 2);
            return new Address(parts[0], parts.length == 1 ? null : parts[1]);
        }
    }

    private record PageKey(Stamp file, String topic, ResourceQuery query) {}

    private record Stamp(Path path, long bytes, FileTime modified) {}

    /** @param topics the application's topics, each with the number of its saved entries. An entry that changed during the backup counts twice */
    private record Index(Stamp stamp, Manifest manifest, NavigableMap<String, Long> topics) {}

    private final Path directory;
    private final Supplier<StoreRequests> connect;
    private final BackupOrigin origin;
    private final Codec codec;
    private final Function<String, Optional<Topic<?>>> definitions;

    /** The console asks for the same file every few seconds. */
    private volatile @Nullable Index latest;

    private final Map<PageKey, SavedPage> pages = new ConcurrentHashMap<>();

    ImportInventory(
            Path directory,
            Supplier<StoreRequests> connect,
            BackupOrigin origin,
            Codec codec,
            Function<String, Optional<Topic<?>>> definitions) {
        this.directory = directory;
        this.connect = connect;
        this.origin = origin;
        this.codec = codec;
        this.definitions = definitions;
    }

    @Override
    public String name() {
        return "imports";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        NavigableMap<String, Stamp> files = files();
        List<String> page = page(files, query);
        return new ResourcePage(
                page.stream()
                        .map(id -> summary(id, requireNonNull(files.get(id))).build())
                        .toList(),
                next(page, query));
    }

    /** A request can name only a listed file, so it never reaches another path. An unfinished backup is hidden. */
    private NavigableMap<String, Stamp> files() {
        NavigableMap<String, Stamp> files = new TreeMap<>();
        try (Stream<Path> paths = Files.notExists(directory) ? Stream.empty() : Files.list(directory)) {
            for (Path path : paths.filter(each -> !each.toFile().getName().startsWith(".") && Files.isRegularFile(each))
                    .toList()) {
                files.put(path.toFile().getName(), new Stamp(path, Files.size(path), Files.getLastModifiedTime(path)));
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
        return files;
    }

    private static List<String> page(NavigableMap<String, ?> all, ResourceQuery query) {
        return all.tailMap(Objects.requireNonNullElse(query.cursor(), ""), false).keySet().stream()
                .filter(name -> name.contains(query.filter()))
                .limit(query.limit())
                .toList();
    }

    private static @Nullable String next(List<String> page, ResourceQuery query) {
        return page.size() < query.limit() ? null : page.get(page.size() - 1);
    }

    private static Resource.Builder summary(String id, Stamp file) {
        return Resource.builder(id, id)
                .detail("bytes", file.bytes())
                .detail("modified", file.modified().toString());
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        String topic = Address.of(id).topic();
        return index(id)
                .filter(index -> topic == null || index.topics().containsKey(topic))
                .map(index -> describe(id, index, topic, query));
    }

    private Resource describe(String id, Index index, @Nullable String only, ResourceQuery query) {
        BackupSummary backup = index.manifest().summary();
        Resource.Builder resource = summary(id, index.stamp())
                .detail("started", backup.started().toString())
                .detail("origin", index.manifest().origin().toString());
        String source = "The file is a backup of " + index.manifest().origin();
        if (index.manifest().origin().isOtherApplicationThan(origin)
                || index.manifest().origin().isOtherStoreThan(origin)) {
            source += ", but this is " + origin;
            resource.problem(source + ".");
        }
        List<String> page = only == null ? page(index.topics(), query) : List.of(only);
        List<Map<String, Object>> rows = new ArrayList<>();
        try (StoreRequests store = connect.get()) {
            for (String topic : page) {
                Optional<TopicDetails> stored = store.call(() -> store.admin().describe(topic));
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("topic", topic);
                row.put("entries", index.topics().getOrDefault(topic, 0L));
                row.put("storedEntries", stored.map(TopicDetails::entries).orElse(0L));
                rows.add(row);
                Version head = stored.map(TopicDetails::head).orElse(Version.ABSENT);
                String expected = backup.id() + "/" + head.epoch() + "-" + head.revision();
                for (ImportRule rule : ImportRule.values()) {
                    resource.offer(new Resource.Offer(
                            rule.verb(), topic, expected, argumentsOf(index), rule.warning() + " " + source + "."));
                }
            }
            if (only == null) {
                return resource.detail("topics", rows)
                        .detail("next", next(page, query))
                        .build();
            }
            // The entries are read after the head, so 'overwrite' replaces no newer value than the shown one.
            SavedPage saved = savedPage(index, only, query);
            rows.get(0).forEach(resource::detail);
            return resource.detail("items", compare(store, only, saved, query))
                    .detail("next", saved.next())
                    .build();
        }
    }

    private SavedPage savedPage(Index index, String topic, ResourceQuery query) {
        if (pages.size() > MAX_KEPT_PAGES) {
            pages.clear();
        }
        PageKey key = new PageKey(index.stamp(), topic, query);
        SavedPage page = pages.get(key);
        if (page == null) {
            try (BackupFile file = BackupFile.open(index.stamp().path())) {
                page = new SavedPage(file, index.manifest(), topic, query);
            } catch (IOException | InvalidBackupException e) {
                throw unreadable(index.stamp().path(), e);
            }
            pages.put(key, page);
        }
        return page;
    }

    private static List<Map<String, Object>> compare(
            StoreRequests store, String topic, SavedPage page, ResourceQuery query) {
        List<Entry> saved = page.entriesAt(store.time().epochMillis());
        Map<String, Entry> stored = new StoreAccess(store.backend(), store.replyTimeout())
                .peekAll(topic, saved.stream().map(Entry::key).toList());
        return saved.stream()
                .map(entry -> StoredValues.compare(entry, stored.get(entry.key()), query.showValues()))
                .toList();
    }

    private Optional<Index> index(String id) {
        return Optional.ofNullable(files().get(Address.of(id).file())).map(stamp -> {
            Index known = latest;
            Index index = known != null && known.stamp().equals(stamp) ? known : read(stamp);
            latest = index;
            return index;
        });
    }

    private static Index read(Stamp stamp) {
        try (BackupFile file = BackupFile.open(stamp.path())) {
            Index index = new Index(stamp, file.verify(ProgressReporter.none()), new TreeMap<>());
            file.forEachTopicItem(index.manifest(), (topic, item) -> {
                if (item instanceof Item.Put && OwnerDeclarations.ownerOf(topic).isEmpty()) {
                    index.topics().merge(topic, 1L, Long::sum);
                }
            });
            return index;
        } catch (IOException | InvalidBackupException e) {
            throw unreadable(stamp.path(), e);
        }
    }

    @Override
    public List<String> argumentsOf(Action action) {
        return index(action.id()).map(this::argumentsOf).orElse(List.of());
    }

    /** The operator consents to the backup of another application by naming that application. */
    private List<String> argumentsOf(Index index) {
        return index.manifest().origin().isOtherApplicationThan(origin) ? List.of(APPLICATION) : List.of();
    }

    @Override
    public void perform(Action action) {
        ImportRule rule = Stream.of(ImportRule.values())
                .filter(each -> each.verb().equals(action.name()))
                .findAny()
                .orElseThrow(action::unknown);
        Index index = index(action.id())
                .orElseThrow(() -> new StaleActionException(action, "this node has no such file in " + directory));
        BackupSummary backup = index.manifest().summary();
        Matcher expected = EXPECTED.matcher(action.expected());
        if (!expected.matches() || !expected.group(1).equals(backup.id().toString())) {
            throw new StaleActionException(action, "the file holds backup " + backup.id());
        }
        if (!argumentsOf(index).isEmpty()
                && !index.manifest()
                        .origin()
                        .application()
                        .equals(action.arguments().get(APPLICATION))) {
            throw new RejectedException(
                    "the file is a backup of " + index.manifest().origin()
                            + "; to accept it, name that application in the argument 'application'");
        }
        String topic = action.target();
        String shown = Address.of(action.id()).topic();
        if (shown != null && !shown.equals(topic)) {
            throw new IllegalArgumentException("the target must be the topic of the id, '" + Text.quote(shown) + "'");
        }
        if (!index.topics().containsKey(topic)) {
            throw new IllegalArgumentException("the backup has no state, map or counter named '" + Text.quote(topic)
                    + "'; only a restore brings back the topics of other recipes");
        }
        Version seen = new Version(Long.parseLong(expected.group(2)), Long.parseLong(expected.group(3)), 0);
        try (BackupFile file = BackupFile.open(index.stamp().path());
                StoreRequests store = connect.get()) {
            new ImportRun(
                            store,
                            rule,
                            seen,
                            definitions.apply(topic).map(this::typeCheck).orElse(entry -> {}))
                    .run(file, index.manifest(), topic);
        } catch (IOException | InvalidBackupException e) {
            throw unreadable(index.stamp().path(), e);
        }
    }

    /** An undecodable value would stop the views of all nodes. The message of the codec might contain the value. */
    private Consumer<Entry> typeCheck(Topic<?> topic) {
        PayloadFormat<Object> format = codec.format(topic.type());
        return entry -> {
            try {
                var unused = format.decode(entry.payload().bytes(), topic::initial);
            } catch (RuntimeException e) {
                throw new RejectedException(
                        ImportRule.nameOf(entry.key()) + " of the backup is no "
                                + topic.type().getTypeName(),
                        e);
            }
        };
    }

    private static RejectedException unreadable(Path path, Exception failure) {
        return new RejectedException("cannot use " + path + ": " + failure, failure);
    }
}
