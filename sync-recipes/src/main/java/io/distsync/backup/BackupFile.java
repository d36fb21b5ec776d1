package io.distsync.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** An open backup file. All passes read the same file, even if another one takes its name meanwhile. Not thread-safe. */
final class BackupFile implements AutoCloseable {

    private final Path path;
    private final FileChannel channel;

    /** The number of topics and bytes that a pass has read. */
    record Position(long topics, long bytes) {}

    private BackupFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    static BackupFile open(Path path) throws IOException {
        if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
            throw new InvalidBackupException(path + " is not a regular file; a restore reads its file several times");
        }
        return new BackupFile(path, FileChannel.open(path));
    }

    /** Reads only the header. */
    UUID id() throws IOException {
        return new BackupReader(new Frames.Input(channel, path)).id();
    }

    BackupOrigin origin() throws IOException {
        return new BackupReader(new Frames.Input(channel, path)).readOrigin();
    }

    Manifest verify(ProgressReporter progress) throws IOException {
        long size = channel.size();
        Frames.Input frames = new Frames.Input(channel, path);
        BackupReader reader = new BackupReader(frames);
        long ended = 0;
        boolean inTopic = false;
        for (Optional<Item> next = reader.next(); next.isPresent(); next = reader.next()) {
            if (!inTopic && !(next.get() instanceof Item.Start)) {
                throw frames.damaged();
            }
            inTopic = !(next.get() instanceof Item.End);
            ended += inTopic ? 0 : 1;
            progress.report(new BackupProgress(BackupProgress.Phase.VERIFYING, ended, frames.offset(), size));
        }
        Manifest manifest = reader.finish();
        if (ended < manifest.summary().topics()) {
            throw frames.damaged();
        }
        return manifest;
    }

    /** Passes the items of all topics that are not discarded to the action. */
    void forEachItem(Manifest verified, BiConsumer<Item, Position> action) throws IOException {
        Frames.Input frames = new Frames.Input(channel, path);
        BackupReader reader = new BackupReader(frames);
        if (!reader.id().equals(verified.summary().id())) {
            throw new InvalidBackupException("the file " + path + " was overwritten after its verification");
        }
        long number = 0;
        long topics = 0;
        boolean skipping = false;
        for (Optional<Item> next = reader.next(); next.isPresent(); next = reader.next()) {
            if (next.get() instanceof Item.Start) {
                skipping = verified.isDiscarded(number++);
                topics += skipping ? 0 : 1;
            }
            if (!skipping) {
                action.accept(next.get(), new Position(topics, frames.offset()));
            }
        }
    }

    /** Passes the same items to the action, each with the name of its topic. */
    void forEachTopicItem(Manifest verified, BiConsumer<String, Item> action) throws IOException {
        String[] topic = {""};
        forEachItem(verified, (item, position) -> {
            if (item instanceof Item.Start start) {
                topic[0] = start.topic();
            }
            action.accept(topic[0], item);
        });
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
