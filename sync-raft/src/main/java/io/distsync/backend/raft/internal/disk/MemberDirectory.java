package io.distsync.backend.raft.internal.disk;

import io.distsync.backend.raft.internal.disk.DirectoryTakenException.Owner;
import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** The locked directory of a running member. It holds the {@link Identity} and the files of Ratis. */
public final class MemberDirectory implements AutoCloseable {

    /* Threads. Only the supervisor changes the identity. Any thread may read it. */

    public static final String RATIS = "ratis";
    static final String LOG = RaftStorageDirectory.CURRENT_DIR_NAME;
    public static final String SNAPSHOTS = RaftStorageDirectory.STATE_MACHINE_DIR_NAME;

    /** The largest step in which Ratis extends a log segment. */
    public static final int PREALLOCATED_BYTES = 1 << 20;

    private static final String IDENTITY = "identity";
    private static final String REMEDY =
            "put it back if you have moved it. Otherwise, start the member with an empty directory if the other voters have a majority, or restore a backup; keep these files, which may be the last copy";
    private static final String LOCK = "lock";
    private static final int FORMAT = 1;

    /** The directories in use in this JVM. On POSIX, closing a second channel would release the first one's lock. */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private @Nullable FileChannel lock;
    private volatile Identity identity;

    private MemberDirectory(Path path, Identity identity) {
        this.path = path;
        this.identity = identity;
    }

    public static MemberDirectory open(Settings settings) throws IOException {
        Path given = settings.directory();
        Path path = (Files.isDirectory(given) ? given : createPrivate(given)).toRealPath();
        if (!OPEN.add(path)) {
            throw locked(path);
        }
        MemberDirectory directory = new MemberDirectory(path, Identity.create(settings));
        try {
            directory.acquireLock();
            directory.load(settings);
            return directory;
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Creates a directory that only its owner can enter. */
    private static Path createPrivate(Path directory) throws IOException {
        Files.createDirectories(directory.toAbsolutePath().resolve("..").normalize());
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
                : Files.createDirectories(directory);
    }

    /**
     * Keeps members from starting in a directory until the result is closed. The call writes nothing, so it also works on a
     * read-only disk.
     *
     * @throws IOException if a member is running in the directory
     */
    public static Closeable lockForReading(Path directory) throws IOException {
        Path path = directory.toRealPath();
        IOException inUse = new IOException("a running member uses the directory; stop it first");
        if (!OPEN.add(path)) {
            throw inUse;
        }
        FileChannel channel = null;
        try {
            // A copy of a directory may lack the file, and then no member runs in it.
            channel = Files.exists(path.resolve(LOCK)) ? FileChannel.open(path.resolve(LOCK)) : null;
            if (channel != null && channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw inUse;
            }
        } catch (IOException | RuntimeException e) {
            unlock(path, channel);
            throw e;
        }
        FileChannel held = channel;
        return () -> unlock(path, held);
    }

    private static void unlock(Path path, @Nullable FileChannel lock) {
        IOUtils.cleanup(null, lock);
        OPEN.remove(path);
    }

    public static @Nullable Identity readIdentity(Path directory) throws IOException {
        Path file = directory.resolve(IDENTITY);
        if (Files.notExists(file)) {
            if (!DurableFiles.list(directory.resolve(RATIS)).isEmpty()) {
                throw new IOException("the file '" + IDENTITY + "' is missing; " + REMEDY);
            }
            return null;
        }
        Decoder in = new Decoder(Files.readAllBytes(file));
        in.expectFormat("directory", FORMAT);
        return Identity.read(in);
    }

    private void acquireLock() throws IOException {
        lock = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            throw locked(path);
        }
    }

    private static DirectoryTakenException locked(Path path) {
        return new DirectoryTakenException(
                Owner.RUNNING_MEMBER, "another member uses the directory " + path + "; each member needs its own");
    }

    private void load(Settings settings) throws IOException {
        Identity stored = readIdentity(path);
        if (stored == null) {
            save(identity);
        } else if (stored.cluster() != null) {
            checkOwner(stored, settings);
            identity = stored.under(settings);
        } else {
            // The member has not started a log. It keeps its id if it can, because a founder may have listed that id.
            FileUtils.deleteFully(path.resolve(RATIS));
            boolean unchanged =
                    !identity.isForeign(stored) && stored.self().name().equals(settings.name());
            save(unchanged ? stored.under(settings) : identity);
        }
    }

    private void checkOwner(Identity stored, Settings settings) {
        if (!stored.clusterName().equals(settings.cluster())) {
            throw new DirectoryTakenException(
                    Owner.OTHER_CLUSTER,
                    "the directory " + path + " belongs to cluster '" + stored.clusterName() + "', not to '"
                            + settings.cluster() + "'");
        }
        if (!stored.self().name().equals(settings.name())) {
            throw new DirectoryTakenException(
                    Owner.OTHER_MEMBER,
                    "the directory " + path + " belongs to member '"
                            + stored.self().name() + "', not to '" + settings.name() + "'");
        }
    }

    public Identity identity() {
        return identity;
    }

    public void save(Identity changed) throws IOException {
        DurableFiles.write(path.resolve(IDENTITY), Encoder.encode(out -> changed.write(out.number(FORMAT))));
        identity = changed;
    }

    /** Binds the directory to a cluster. The log directory comes first, so its later absence proves a loss. */
    public void join(FormedCluster cluster) throws IOException {
        FileUtils.deleteFully(path.resolve(RATIS));
        createPrivate(path.resolve(RATIS)); // A mounted directory keeps its permissions.
        Files.createDirectories(cluster.storage(path).resolve(LOG));
        DurableFiles.forceAll(path.resolve(RATIS));
        save(identity.withCluster(cluster));
    }

    /** Verifies that the log exists and the disk accepts writes. Ratis would recreate a lost log and vote without it. */
    public void verify() throws IOException {
        FormedCluster cluster = identity.cluster();
        if (cluster != null) {
            checkLogExists(cluster.storage(path));
            new SnapshotFiles(cluster.storage(path)).deleteIncomplete(); // they may fill the disk
        }
        Path probe = path.resolve("probe.tmp");
        try {
            Files.write(probe, new byte[PREALLOCATED_BYTES]);
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    static void checkLogExists(Path storage) throws IOException {
        if (!Files.isDirectory(storage.resolve(LOG))) {
            throw logMissing();
        }
    }

    static IOException logMissing() {
        return new IOException("the Raft log is missing; " + REMEDY);
    }

    /** Copies the files into a new member directory inside this one, and returns that directory. */
    Path keepCopy() throws IOException {
        Path copy = createCopyDirectory();
        try (Stream<Path> files = Files.walk(path.resolve(RATIS))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(path.relativize(file)));
            }
        }
        DurableFiles.forceAll(copy);
        DurableFiles.force(path);
        return copy;
    }

    /** Moves the files into a new member directory inside this one, and returns it. The member is then new and empty. */
    public Path setAside(Settings settings) throws IOException {
        Path copy = createCopyDirectory();
        save(Identity.create(settings)); // comes first, because the old id must never start without its log
        Files.move(path.resolve(RATIS), copy.resolve(RATIS));
        return copy;
    }

    private Path createCopyDirectory() throws IOException {
        Path copy = Files.createTempDirectory(path, "damaged-");
        Files.copy(path.resolve(IDENTITY), copy.resolve(IDENTITY));
        return copy;
    }

    @Override
    public void close() {
        unlock(path, lock);
    }
}
